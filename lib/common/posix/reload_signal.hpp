#pragma once

#include <csignal>

#include "common/posix/wake_event.hpp"

namespace shoal {

/// Turns SIGHUP into a flag, "read your files again", that an event loop can wait on. One object a process,
/// made before it starts threads. The signal also wakes StopSignal::wait_for.
class ReloadSignal {
  public:
    ReloadSignal();
    ReloadSignal(const ReloadSignal&) = delete;
    ReloadSignal& operator=(const ReloadSignal&) = delete;
    ~ReloadSignal();

    /// Readable once a signal has come.
    [[nodiscard]] int file_descriptor() const { return event_.file_descriptor(); }
    /// True once for one signal, or for several that came together.
    bool take() { return event_.take(); }

  private:
    WakeEvent event_;
    struct sigaction previous_ {};
};

}  // namespace shoal
