#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "client/channels/follow/follow_hooks.hpp"
#include "client/channels/follow/follow_record.hpp"

namespace shoal::daemon {

/// The folder `channels` of the daemon's state: for each followed channel a record, NAME.json, and where
/// programs are run for it NAME.hooks; '/' in the channel's name is '+'. Each is replaced as a whole. What
/// cannot be read is set aside as NAME.damaged and logged. Throws Error (kFileSystem).
class FollowStore {
  public:
    /// @param state_folder  the daemon's, locked by it
    explicit FollowStore(const std::filesystem::path& state_folder);

    /// By name.
    [[nodiscard]] std::vector<FollowRecord> load(std::string_view extension = ".json") const;
    /// The records of directories that a channel has used, until their releases are deleted.
    static constexpr std::string_view kUnfollowed = ".unfollowed";
    /// A failure is only logged.
    void save_unfollowed(const FollowRecord& record) const;
    void forget_unfollowed(const FollowRecord& record) const;
    void save(std::string_view channel, const FollowRecord& record) const;
    /// @param left  its record, if that is to stay as an unfollowed one
    void remove(std::string_view channel, const FollowRecord* left = nullptr, bool keeps_hooks = false) const;

    /// The text that AssignedChannels stores; empty: none.
    [[nodiscard]] std::string assignments() const;
    void save_assignments(const std::string& text) const;
    /// On a joined host, copies a channel's settings and the host's id to backup_directory(), unless they are
    /// there already. save() does that too. A failure is only logged.
    void back_up(std::string_view channel, const FollowRecord& record) const;

    /// None where there is no such file. One that is not a file of ours or of root's is an Error (kUsage).
    [[nodiscard]] FollowHooks hooks(std::string_view channel) const;
    void remove_hooks(std::string_view channel) const;

    /// What tells this machine from others: 16 hex digits that stay as long as the folder and the machine's
    /// name do. So a machine that was cloned is another one as soon as it has a name of its own. A joined
    /// host keeps the id of the name with which it has joined.
    [[nodiscard]] std::string host_id(std::string_view host_name) const;
    /// Makes host_id() return a new value, for a clone that has kept its name.
    void replace_host_id() const;

  private:
    std::filesystem::path folder_;
    std::filesystem::path backup_;  ///< empty unless the host has joined
    /// What back_up() has stored of each channel, so that a release does not touch the home.
    mutable std::map<std::string, std::string, std::less<>> backed_up_;
};

/// `shoal fleet join` gives a host a directory in the user's home, which outlasts a scratch disk and has the
/// host's name. Returns it, or an empty path if the state is not that of a joined host.
std::filesystem::path backup_directory(const std::filesystem::path& state_folder);
/// Gives a state that directory. An empty state gets the channels from there.
void use_backup_directory(const std::filesystem::path& state_folder, const std::filesystem::path& directory);
void discard_backup(const std::filesystem::path& directory);

/// Where who may write it puts the programs for a channel.
std::filesystem::path hooks_path(const std::filesystem::path& state_folder, std::string_view channel);

/// Returns 64 hex digits.
std::string random_id();

}  // namespace shoal::daemon
