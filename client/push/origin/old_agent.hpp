#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "client/push/protocol/protocol.hpp"

namespace shoal::client::push {

/// Decides how to use an agent of version 0.2.0, which deletes all extra files and sets no permissions. It
/// first makes a dry run. If that finds extra files, the real run keeps the whole old version. This class
/// does no I/O.
class OldAgent {
  public:
    /// Returns the setup for the agent that has just started.
    Setup start(Setup setup);
    /// Returns true if that was only the dry run, after which the agent must be started again.
    bool finish(const Done& done);
    [[nodiscard]] bool needs_restart() const { return stage_ == Stage::kChecked; }
    void restarted() { stage_ = Stage::kFinal; }
    /// It keeps NAME.old although the user did not ask for that.
    [[nodiscard]] bool keeps_old() const { return keeps_old_; }

    /// Returns the failure if such an agent cannot do this push.
    /// @param private_path  a path of the source that not everyone may read
    [[nodiscard]] std::optional<Failed> refusal(ExtraFiles extra,
                                                const std::optional<std::string>& private_path) const;

  private:
    enum class Stage { kNew, kChecking, kChecked, kFinal };
    Stage stage_ = Stage::kNew;
    bool keeps_old_ = false;
    std::filesystem::path destination_;  ///< as the dry run reported it
};

}  // namespace shoal::client::push
