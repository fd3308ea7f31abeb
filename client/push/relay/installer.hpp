#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/portable/portable_archive.hpp"
#include "client/push/relay/broadcasts.hpp"
#include "common/posix/background_task.hpp"

namespace shoal::client::push {

/// The answers to the installation script, for each system as `uname -sm` prints it. Those for the running
/// program are prepared in the background from the first call, and are null until then. If that has failed,
/// each call throws Error.
class Installer {
  public:
    /// Throws Error for a bad archive.
    /// @param archives  files of `shoal portable`, which take precedence over the running program
    /// @param wake      signalled when an answer is ready. It outlives this.
    Installer(const std::vector<std::string>& archives, const WakeEvent& wake,
              ArchiveContent content = ArchiveContent::kShoalOnly);

    /// Why nothing can be installed on that system. Call the other functions only if there is no reason.
    [[nodiscard]] std::optional<Failed> refusal(const std::string& system) const;
    /// Answers a host's NeedsProgram or NeedsArchive, and returns false if that answer is not ready yet.
    bool send(bool whole_archive, const std::string& system, std::size_t host,
              const HostConnections& connections, Broadcasts& broadcasts);

  private:
    /// Hosts that have this id in their cache need no archive, which takes seconds.
    const SharedBytes* program_id(const std::string& system);
    const RelayPayload* archive(const std::string& system);

    template <typename Value>
    struct Answer {
        std::optional<Value> value;
        std::optional<Error> error;
        BackgroundTask<Value> task;
    };
    struct Answers {
        Answer<SharedBytes> program_id;
        Answer<RelayPayload> archive;
    };
    template <typename Value, typename Work>
    const Value* prepare(Answer<Value>& answer, Work work);

    const WakeEvent& wake_;
    ArchiveContent content_;
    std::map<std::string, Answers> systems_;
};

}  // namespace shoal::client::push
