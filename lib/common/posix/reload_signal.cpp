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

void set_reload_handler(void (*handler)(int)) {
    struct sigaction action {};
    action.sa_handler = handler;
    sigemptyset(&action.sa_mask);
    action.sa_flags = SA_RESTART;
    ::sigaction(SIGHUP, &action, nullptr);
}

}  // namespace

ReloadSignal::ReloadSignal() {
    reload_event.store(&event_);
    set_reload_handler(handle_reload_signal);
}

ReloadSignal::~ReloadSignal() {
    set_reload_handler(SIG_DFL);
    reload_event.store(nullptr);
}

}  // namespace shoal
