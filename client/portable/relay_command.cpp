#include "client/portable/relay_command.hpp"

#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <exception>

#include "client/portable/relay.hpp"

namespace shoal::client {
namespace {

/// Lets the relay work, waits briefly, and returns whether `other` is readable.
bool step_and_wait(Relay& relay, int other) {
    relay.step();
    std::array<pollfd, 2> watched{{{other, POLLIN, 0}, {relay.file_descriptor(), POLLIN, 0}}};
    ::poll(watched.data(), watched.size(), static_cast<int>(Relay::kReportEvery.count()));
    return watched[0].revents != 0;
}

/// The origin waits for an answer after the last frame, so this cannot read too much.
bool receive_payload(Relay& relay) {
    FrameReader reader;
    std::array<char, 64 << 10> buffer{};
    for (;;) {
        if (!step_and_wait(relay, STDIN_FILENO)) continue;
        const ssize_t count = ::read(STDIN_FILENO, buffer.data(), buffer.size());
        if (count <= 0) return false;
        for (const Frame& frame : reader.add({buffer.data(), static_cast<std::size_t>(count)})) {
            if (frame.kind == Frame::Kind::kEnd) return true;
            relay.handle(frame);
        }
    }
}

bool save_payload(const std::string& bytes, const char* path) {
    std::FILE* const file = std::fopen(path, "w");
    if (file == nullptr) return false;
    const bool written = std::fwrite(bytes.data(), 1, bytes.size(), file) == bytes.size();
    return std::fclose(file) == 0 && written;
}

}  // namespace

int run_relay_command(const char* path) try {
    const pid_t parent = ::getppid();
    Relay relay([](const std::string& line) {
        std::fputs(line.c_str(), stdout);
        std::fflush(stdout);
    });
    relay.handle({Frame::Kind::kListen});
    if (!receive_payload(relay) || !save_payload(relay.received(), path)) return 1;
    if (::fork() != 0) return 0;
    // Before Linux 5.3 there is no such descriptor, and kill() notices the exit.
    const FileDescriptor parent_exit(static_cast<int>(::syscall(SYS_pidfd_open, parent, 0)));
    for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
        ::close(stream);  // sshd waits for them
    while (!step_and_wait(relay, parent_exit.get()) && ::kill(parent, 0) == 0) continue;
    return 0;
} catch (const std::exception& failure) {
    std::fprintf(stderr, "the relay failed: %s\n", failure.what());
    return 1;
}

}  // namespace shoal::client
