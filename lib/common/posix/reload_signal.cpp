#include "common/posix/reload_signal.hpp"

#include <signal.h>

#include <atomic>

namespace shoal {
namespace {

// A signal handler can only reach what has static storage.
std::atomic<const WakeEvent*> reload_event{nullptr};

extern "C" void handle_reload_signal(int) {
    if (const WakeEvent* event = reload_event.load()) event->signal();
}

}  // namespace

ReloadSignal::ReloadSignal() {
    reload_event.store(&event_);
    struct sigaction action {};
    action.sa_handler = handle_reload_signal;
    sigemptyset(&action.sa_mask);
    action.sa_flags = SA_RESTART;
    ::sigaction(SIGHUP, &action, &previous_);
}

ReloadSignal::~ReloadSignal() {
    ::sigaction(SIGHUP, &previous_, nullptr);
    reload_event.store(nullptr);
}

}  // namespace shoal
