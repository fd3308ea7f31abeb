#pragma once

#include <filesystem>
#include <string>

#include "channel/wave.hpp"
#include "client/daemon/api/engine.hpp"
#include "client/hooks/hook_runner.hpp"

namespace shoal::daemon {

class Follower;

/// What a follower has others do. What comes of it reaches the function of Follower that is named; where it
/// has asked for something else since, that is of no consequence.
class FollowerCalls {
  public:
    virtual ~FollowerCalls() = default;

    virtual Engine& engine() = 0;
    /// What its view() tells, and what peers may hear of the channel, is another thing now.
    virtual void changed(const Follower& follower) = 0;
    /// Its record, through to the disk.
    virtual void save(const Follower& follower) = 0;
    /// A channel::Package. take_package()
    virtual void ask_for_release(const Follower& follower, const channel::ReleaseName& name) = 0;
    /// hook_ended()
    virtual void run(const Follower& follower, HookJob job) = 0;
    /// A program that runs for it: its end is not told any more.
    virtual void stop_hook(const Follower& follower) = 0;
    /// Through to the disk. written_out()
    virtual void write_out(const Follower& follower, const std::filesystem::path& folder) = 0;
    virtual void delete_later(const std::filesystem::path& folder) = 0;
};

}  // namespace shoal::daemon
