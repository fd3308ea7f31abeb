#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace shoal::client::join {

/// What `fleet join` has set up on a host. Its files are in the user's home, which many hosts may share:
///
///     joined/NAME         the record, as JSON
///     left/NAME           that of a host which has left, and has kept its content
///     hosts/NAME/shoal    a link to its program
///     hosts/NAME/channels see daemon::backup_directory()
///     daemon.toml         the options of all these hosts
///
/// Its functions throw Error.
struct HostRecord {
    std::filesystem::path base;  ///< of the files above
    std::string name;            ///< of the machine when it joined
    bool has_left = false;
    std::string program{};
    std::string version{};    ///< empty: 0.6.0
    std::string directory{};  ///< of --dir; may be empty
    std::string mount{};      ///< the mount point of the state's disk; empty: unknown
    std::string state{};      ///< the daemon's directory
    std::string fleet_file{};
    std::string zone{};

    /// A record that is not stored yet.
    static HostRecord for_directory(const std::filesystem::path& base, const std::string& directory);
    static std::optional<HostRecord> load(const std::filesystem::path& base, const std::string& name);
    /// Those of all hosts that are joined.
    static std::vector<HostRecord> load_joined(const std::filesystem::path& base);
    /// Returns the record that a state directory on this machine names, so that the machine's name may
    /// change, or else the one with that name.
    /// @param candidates  whose state directories are tried after that of the latter
    static std::optional<HostRecord> find(const std::filesystem::path& base,
                                          const std::vector<HostRecord>& candidates);

    void save() const;
    void remove() const;

    [[nodiscard]] std::filesystem::path own_directory() const { return base / "hosts" / name; }
    [[nodiscard]] std::filesystem::path configuration() const { return base / "daemon.toml"; }
    [[nodiscard]] bool is_disk_mounted() const;
    /// Whether a daemon has locked the state.
    [[nodiscard]] bool is_state_in_use() const;
};

/// ~/.config/shoal
std::filesystem::path records_directory();

/// Returns the mount point of the file system that holds an existing path.
std::string mount_point_of(const std::filesystem::path& path);

/// Returns an empty string for a missing file. Throws Error.
std::string text_or_nothing(const std::filesystem::path& path);

}  // namespace shoal::client::join
