// Preloaded after libtime_scale.so, slows each thread of a program as much as that library slows its clocks:
// with TIME_SCALE=K a thread sleeps K - 1 times the processor time that it used. A few cores then stand for
// many hosts that have a core for every thread.
//
//   LD_PRELOAD="libtime_scale.so libslow_cpu.so" TIME_SCALE=25 SLOW_CPU_START=/tmp/go PROGRAM ...
//
// Nothing is slowed until the file SLOW_CPU_START exists, so that an origin verifies its content at full
// speed. Without that variable the program is slowed from its start. With SLOW_CPU_CORES=N it finds
// that it may use N cores, and chooses its number of threads accordingly.
//
// A thread sleeps before each call that can show its work to another thread or host, and before it ends. Work
// that is published only through an atomic variable is visible too early, and is paid for at the next call.

#include <dlfcn.h>
#include <pthread.h>
#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <ctime>
#include <string_view>

namespace {

using Nanoseconds = std::int64_t;

constexpr Nanoseconds kSecond = 1'000'000'000;

/// The processor time that a thread may owe. Each sleep leaves the caches cold, so a small value makes work
/// more expensive than it is; a large one makes messages late by that much of the program's time.
constexpr Nanoseconds kMaxUnpaid = 500'000;

/// Every wrapped function has at most seven arguments, all of them integers or pointers.
using Function = long (*)(long, long, long, long, long, long, long);

Function next_function(const char* name) {
    // For condition variables on x86-64, dlsym before glibc 2.36 returns an obsolete version.
    // Other names are not tried: a failed lookup allocates memory, and an allocator may read the clock.
    const bool is_condition = std::string_view(name).starts_with("pthread_cond_");
    void* function = is_condition ? dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2") : nullptr;
    return reinterpret_cast<Function>(function != nullptr ? function : dlsym(RTLD_NEXT, name));
}

/// Set when the library is loaded. Until then the factor of 1 keeps the wrappers from using the others.
struct Settings {
    Nanoseconds factor = 1;
    const char* start_file = nullptr;
    decltype(&::clock_gettime) clock_gettime = nullptr;  ///< the C library's, which is not slowed
    decltype(&::nanosleep) nanosleep = nullptr;
} settings;

Nanoseconds now(clockid_t clock) {
    timespec time{};
    settings.clock_gettime(clock, &time);
    return time.tv_sec * kSecond + time.tv_nsec;
}

bool has_started() {
    static std::atomic<bool> started;
    if (!started && (settings.start_file == nullptr || access(settings.start_file, F_OK) == 0))
        started = true;
    return started;
}

/// The processor time of one thread that it has not yet slept for.
class Account {
  public:
    /// Sleeps if the thread owes `threshold` or more. Keeps errno.
    void pay(Nanoseconds threshold) {
        if (settings.factor == 1) return;
        // The processor clock needs a system call and the monotonic clock does not. The thread cannot have
        // used more processor time than has passed.
        const Nanoseconds time = now(CLOCK_MONOTONIC);
        if (unpaid_ + (time - checked_at_) < threshold) return;
        const int error = errno;
        checked_at_ = time;
        unpaid_ = now(CLOCK_THREAD_CPUTIME_ID) - paid_;
        if (unpaid_ >= threshold) {
            if (has_started()) sleep(unpaid_ * (settings.factor - 1));
            clear();
        } else if (unpaid_ < 0) {
            clear();  // the processor clock starts again in the child of a fork
        }
        errno = error;
    }

    /// Also called after a sleep, so that the processor time of the sleep itself is free.
    void clear() {
        paid_ = now(CLOCK_THREAD_CPUTIME_ID);
        checked_at_ = now(CLOCK_MONOTONIC);
        unpaid_ = 0;
    }

  private:
    /// A sleep ends late by the timer's slack and the wait for a core. The next one is that much shorter.
    void sleep(Nanoseconds span) {
        const Nanoseconds until = checked_at_ + span - overslept_;
        Nanoseconds left = until - checked_at_;
        while (left > 0) {  // a signal ends a sleep early
            const timespec time{left / kSecond, left % kSecond};
            settings.nanosleep(&time, nullptr);
            left = until - now(CLOCK_MONOTONIC);
        }
        overslept_ = std::min(-left, kMaxUnpaid * settings.factor);
    }

    Nanoseconds paid_ = 0;        ///< by the thread's processor clock
    Nanoseconds checked_at_ = 0;  ///< by the monotonic clock
    Nanoseconds unpaid_ = 0;      ///< at `checked_at_`
    Nanoseconds overslept_ = 0;
};

[[gnu::tls_model("initial-exec")]] constinit thread_local Account account;

[[gnu::constructor]] void load_settings() {
    settings.clock_gettime = reinterpret_cast<decltype(&::clock_gettime)>(dlsym(RTLD_NEXT, "clock_gettime"));
    settings.nanosleep = reinterpret_cast<decltype(&::nanosleep)>(dlsym(RTLD_NEXT, "nanosleep"));
    settings.start_file = std::getenv("SLOW_CPU_START");
    account.clear();  // the clock includes the time of the program that called exec
    if (const char* factor = std::getenv("TIME_SCALE")) settings.factor = std::max(std::atoll(factor), 1LL);
}

[[gnu::destructor]] void pay_at_exit() {
    account.pay(kMaxUnpaid);
}

struct ThreadStart {
    void* (*function)(void*);
    void* argument;
};

/// Pays at the end of a thread, before a join returns.
void* run_thread(void* memory) {
    const ThreadStart start = *static_cast<ThreadStart*>(memory);
    std::free(memory);
    void* result = start.function(start.argument);
    account.pay(kMaxUnpaid);
    return result;
}

}  // namespace

extern "C" int pthread_create(pthread_t* thread, const pthread_attr_t* attributes, void* (*function)(void*),
                              void* argument) noexcept {
    const auto real = reinterpret_cast<decltype(&pthread_create)>(dlsym(RTLD_NEXT, "pthread_create"));
    auto* start = static_cast<ThreadStart*>(std::malloc(sizeof(ThreadStart)));
    if (start == nullptr) return EAGAIN;
    *start = {function, argument};
    account.pay(kMaxUnpaid);
    const int error = real(thread, attributes, run_thread, start);
    if (error != 0) std::free(start);
    return error;
}

extern "C" int sched_getaffinity(pid_t pid, std::size_t size, cpu_set_t* set) noexcept {
    const char* const cores = std::getenv("SLOW_CPU_CORES");
    if (cores == nullptr)
        return reinterpret_cast<decltype(&sched_getaffinity)>(dlsym(RTLD_NEXT, "sched_getaffinity"))(
            pid, size, set);
    CPU_ZERO_S(size, set);
    for (std::size_t core = 0; core < std::strtoul(cores, nullptr, 10); ++core) CPU_SET_S(core, size, set);
    return 0;
}

// The assembler name lets a wrapper have another type than the declaration in the C library's header.
#define PAY_BEFORE_IF_OWING(name, threshold)                                              \
    extern "C" long slow_##name(long, long, long, long, long, long, long) __asm__(#name); \
    long slow_##name(long a, long b, long c, long d, long e, long f, long g) {            \
        static std::atomic<Function> real;                                                \
        if (real == nullptr) real = next_function(#name);                                 \
        account.pay(threshold);                                                           \
        return real.load()(a, b, c, d, e, f, g);                                          \
    }
#define PAY_BEFORE(name) PAY_BEFORE_IF_OWING(name, kMaxUnpaid)

// Calls that a thread makes while it holds a mutex. It owed less than kMaxUnpaid when it took the mutex, so
// with twice that threshold it keeps other threads waiting only for work that it did under the mutex.
#define PAY_UNDER_MUTEX(name) PAY_BEFORE_IF_OWING(name, 2 * kMaxUnpaid)

// A loop that runs until the clock shows some time would otherwise do K times its usual work.
PAY_BEFORE(clock_gettime)

// Other threads. The standard library's futures and atomic waits call `syscall` if a thread waits.
PAY_BEFORE(pthread_mutex_lock)
PAY_BEFORE(pthread_mutex_trylock)
PAY_BEFORE(pthread_rwlock_rdlock)
PAY_BEFORE(pthread_rwlock_wrlock)
PAY_BEFORE(sem_post)
PAY_BEFORE(sem_wait)
PAY_BEFORE(syscall)
PAY_UNDER_MUTEX(pthread_mutex_unlock)
PAY_UNDER_MUTEX(pthread_rwlock_unlock)
PAY_UNDER_MUTEX(pthread_cond_signal)
PAY_UNDER_MUTEX(pthread_cond_broadcast)
PAY_UNDER_MUTEX(pthread_cond_wait)
PAY_UNDER_MUTEX(pthread_cond_clockwait)

// Event loops. Asio wakes its loop with epoll_ctl.
PAY_UNDER_MUTEX(epoll_ctl)
PAY_BEFORE(epoll_wait)
PAY_BEFORE(epoll_pwait)
PAY_BEFORE(poll)
PAY_BEFORE(ppoll)
PAY_BEFORE(select)

// Sockets and pipes. A receive is visible too, because it opens the TCP window.
PAY_BEFORE(read)
PAY_BEFORE(readv)
PAY_BEFORE(recv)
PAY_BEFORE(recvfrom)
PAY_BEFORE(recvmsg)
PAY_BEFORE(write)
PAY_BEFORE(writev)
PAY_BEFORE(send)
PAY_BEFORE(sendto)
PAY_BEFORE(sendmsg)
PAY_BEFORE(sendfile)
PAY_BEFORE(sendfile64)
PAY_BEFORE(splice)

// Files. A rename ends a download.
PAY_BEFORE(pread)
PAY_BEFORE(pread64)
PAY_BEFORE(preadv2)
PAY_BEFORE(pwrite)
PAY_BEFORE(pwrite64)
PAY_BEFORE(pwritev)
PAY_BEFORE(pwritev2)
PAY_BEFORE(madvise)
PAY_BEFORE(rename)
PAY_BEFORE(renameat)
PAY_BEFORE(renameat2)
