#include "hashing/bus_error.hpp"

#include <csetjmp>
#include <csignal>

namespace shoal::hashing {
namespace {

thread_local sigjmp_buf* volatile bus_error_target = nullptr;
struct sigaction previous_bus_action;

void on_bus_error(int number, siginfo_t* info, void* context) {
    if (bus_error_target != nullptr) ::siglongjmp(*bus_error_target, 1);
    if (previous_bus_action.sa_flags & SA_SIGINFO)
        return previous_bus_action.sa_sigaction(number, info, context);
    ::sigaction(number, &previous_bus_action, nullptr);
    ::raise(number);
}

}  // namespace

bool run_until_bus_error(const std::function<void()>& work) {
    struct sigaction action {};
    action.sa_sigaction = on_bus_error;
    action.sa_flags = SA_SIGINFO;
    [[maybe_unused]] static const int installed = ::sigaction(SIGBUS, &action, &previous_bus_action);
    // A fault ends the process if the signal is blocked, and the mask is inherited from the parent process.
    ::sigaddset(&action.sa_mask, SIGBUS);
    ::pthread_sigmask(SIG_UNBLOCK, &action.sa_mask, nullptr);
    sigjmp_buf target;
    if (sigsetjmp(target, 1) != 0) {
        bus_error_target = nullptr;
        return false;
    }
    bus_error_target = &target;
    work();
    bus_error_target = nullptr;
    return true;
}

}  // namespace shoal::hashing
