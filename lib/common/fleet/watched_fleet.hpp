#pragma once

#include <array>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/mutex.hpp"
#include "common/fleet/fleet.hpp"

namespace shoal::fleet {

inline constexpr const char* kOptionHelp =
    "Use this fleet file, which keeps outsiders out; 'none' uses no file; default: "
    "~/.config/shoal/fleet.toml or /etc/shoal/fleet.toml, if one exists";

/// Returns the user's own fleet file if that exists, and otherwise the machine's.
std::filesystem::path default_fleet_path();
/// Returns where this user puts a new fleet file: with the machine's if that is permitted.
std::filesystem::path writable_fleet_path();

/// The current content of a fleet file. Once it has a fleet, it never returns to having none, and never
/// changes to another. Thread-safe.
class WatchedFleet {
  public:
    /// Reads the file, and throws as read_fleet_file().
    /// @param option  the value of --fleet; empty: the default file, if it exists; "none": no file
    explicit WatchedFleet(const std::filesystem::path& option);

    [[nodiscard]] const std::filesystem::path& path() const { return path_; }
    /// Null if there is no fleet.
    [[nodiscard]] std::shared_ptr<const Fleet> current() const;
    /// Whether the file exists, or might exist because looking for it failed for another reason than
    /// permissions.
    [[nodiscard]] bool file_exists() const;

    /// Reads the file again if it has changed, or if `force` is set. If the file is invalid or gone, it logs
    /// an error and keeps the previous fleet; without one, the new fleet accepts no one.
    void refresh(bool force = false);
    /// Whether refresh() has found the file of another fleet. current() then accepts no one, because all that
    /// the process holds belongs to the first.
    [[nodiscard]] bool is_replaced() const;

    /// Returns the mark that stored state gets if this process serves it. `--fleet none` removes a mark.
    /// Throws Error (kUsage) if the state belongs to another fleet, or to one whose file is missing.
    /// @param mark         as it is stored; empty: the state belongs to no fleet
    /// @param state        its name, for the error
    /// @param alternative  how to start with other state, for the error
    [[nodiscard]] std::string claim(std::string_view mark, std::string_view state,
                                    std::string_view alternative) const;

  private:
    using Stamp = std::array<std::int64_t, 4>;
    [[nodiscard]] Stamp stamp() const;

    std::filesystem::path path_;  ///< absolute; empty: none
    mutable Mutex mutex_;
    Stamp seen_ SHOAL_GUARDED_BY(mutex_){};
    std::shared_ptr<const Fleet> fleet_ SHOAL_GUARDED_BY(mutex_);
    /// The last valid file of the first fleet. While it is set and differs from `fleet_`, it is replaced.
    std::shared_ptr<const Fleet> own_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::fleet
