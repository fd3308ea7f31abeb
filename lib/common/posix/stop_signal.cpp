#include "common/posix/stop_signal.hpp"

#include <atomic>
#include <chrono>
#include <csignal>

namespace shoal {
namespace {

// A signal handler can only reach what has static storage.
std::atomic<bool> stop_requested{false};
std::atomic<const WakeEvent*> stop_event{nullptr};
std::atomic<std::chrono::steady_clock::time_point> stop_requested_at;

void ask_to_stop() {
    if (!stop_requested.load()) stop_requested_at.store(std::chrono::steady_clock::now());
    stop_requested.store(true);
    if (const WakeEvent* event = stop_event.load()) event->signal();
}

extern "C" void handle_stop_signal(int signal_number) {
    // timeout(1) signals its child and then its process group, and a wrapper may pass on the terminal's
    // signal.
    constexpr std::chrono::seconds kSameRequest{1};
    if (stop_requested.load() &&
        std::chrono::steady_clock::now() - stop_requested_at.load() >= kSameRequest) {
        std::signal(signal_number, SIG_DFL);
        ::raise(signal_number);
        return;
    }
    ask_to_stop();
}

// A closed terminal can send two of these, one from the shell and one from the kernel.
extern "C" void handle_hang_up(int) {
    ask_to_stop();
}

void set_stop_handler() {
    struct sigaction action {};
    action.sa_handler = handle_stop_signal;
    sigemptyset(&action.sa_mask);
    // No SA_RESTART: a command that waits in read(2) or accept(2) should wake up.
    for (const int signal_number : {SIGINT, SIGTERM}) ::sigaction(signal_number, &action, nullptr);
    // nohup ignores the signal, and a ReloadSignal has its own handler.
    struct sigaction hang_up {};
    ::sigaction(SIGHUP, nullptr, &hang_up);
    action.sa_handler = handle_hang_up;
    if (hang_up.sa_handler == SIG_DFL) ::sigaction(SIGHUP, &action, nullptr);
}

}  // namespace

StopSignal::StopSignal() {
    stop_requested.store(false);
    stop_event.store(&event_);
    set_stop_handler();
    std::signal(SIGPIPE, SIG_IGN);
}

StopSignal::~StopSignal() {
    // The handler stays: a signal that comes while the program ends must not replace its exit code.
    stop_event.store(nullptr);
}

bool StopSignal::requested() const {
    return stop_requested.load();
}

bool StopSignal::wait_for(std::chrono::milliseconds timeout) const {
    event_.wait_for(timeout);
    return requested();
}

void StopSignal::request() {
    ask_to_stop();
}

}  // namespace shoal
