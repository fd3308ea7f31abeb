#pragma once

#include "client/push/background_task.hpp"
#include "client/push/launcher_process.hpp"

namespace shoal::client::push {

/// The answers to the installation script. Each is prepared in the background from the first call, and is
/// null until then. Both throw Error.
class Installer {
  public:
    /// @param wake  signalled when an answer is ready. It outlives this.
    explicit Installer(const WakeEvent& wake) : wake_(wake) {}

    /// Answers NeedsProgram. The id depends only on the running program, so that a push to hosts that have it
    /// in their cache does not spend seconds on an archive.
    const SharedBytes& program_id();
    /// Answers NeedsArchive.
    const SharedBytes& archive();

  private:
    struct Answer {
        SharedBytes bytes;
        BackgroundTask<std::string> task;
    };
    const SharedBytes& prepare(Answer& answer, std::string (*work)());

    const WakeEvent& wake_;
    Answer program_id_;
    Answer archive_;
};

}  // namespace shoal::client::push
