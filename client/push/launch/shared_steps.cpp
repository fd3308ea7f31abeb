#include "client/push/launch/shared_steps.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <openssl/crypto.h>
#include <unistd.h>
#include <array>
#include <cerrno>
#include <utility>
#include "client/push/launch/node_connection.hpp"
#include "common/text/base64.hpp"
#include "common/text/text.hpp"

namespace shoal::client::push {
namespace {

/// Its arguments are the origin's port and the command. At the end it reads all input, because closing a
/// socket with unread data would reset the connection and lose the last output.
std::string task_script() {
    return fmt::format(R"(exec 0<>"/dev/tcp/$SLURM_LAUNCH_NODE_IPADDR/$1" >&0 2>&0 || exit; )"
                       R"(echo "$PUSH_NODE_SECRET $SLURMD_NODENAME"; )"
                       R"(read -r answer && [ "$answer" = "$PUSH_ORIGIN_SECRET" ] || exit; )"
                       R"(/bin/sh -c "$2"; printf '\n{}%d\n' $?; cat >/dev/null; exit 0)",
                       NodeConnection::kExitLine);
}

}  // namespace

void SharedSteps::listen() {
    listener_ = listen_on_free_port();
    if (listener_.socket.get() < 0) throw file_error("a port for the job's nodes", errno);
    poller_.add(listener_.socket.get(), owner_);
}

void SharedSteps::start(Nodes nodes, bool with_script, Clock::time_point now) {
    if (listener_.socket.get() < 0) listen();
    Step step{{}, std::move(nodes), encode_base64(random_key()), encode_base64(random_key()), now};
    std::vector<std::string> names;
    for (const auto& [name, host] : step.awaited) names.push_back(name);
    std::vector<std::string> command = launcher_.slurm.srun_for(names);
    // The first three options keep the other tasks running when one ends. With -p, bash reads no start-up
    // file.
    command.insert(command.end(), {"--no-kill", "--kill-on-bad-exit=0", "--wait=0", "--input=none",
                                   "/bin/bash", "-pc", task_script(), "bash", std::to_string(listener_.port),
                                   launcher_.remote_command(with_script)});
    std::vector<std::string> environment = srun_environment();
    environment.insert(environment.end(),
                       {"PUSH_NODE_SECRET=" + step.node_secret, "PUSH_ORIGIN_SECRET=" + step.origin_secret});
    step.srun = std::make_unique<LauncherProcess>(command, poller_, owner_, std::move(environment));
    steps_.push_back(std::move(step));
}

bool SharedSteps::identify(Caller& caller, Arrivals& arrivals, Clock::time_point now) {
    std::array<char, 512> buffer{};
    const ssize_t count = ::read(caller.socket.get(), buffer.data(), buffer.size());
    if (count <= 0) return count == 0 || errno != EAGAIN;
    caller.greeting.append(buffer.data(), static_cast<std::size_t>(count));
    if (!caller.greeting.ends_with('\n')) return caller.greeting.size() >= buffer.size();
    std::string_view name = trimmed(caller.greeting);
    const std::string_view secret = take_until(name, ' ');
    for (Step& step : steps_) {
        const auto node = step.awaited.find(std::string(name));
        if (node == step.awaited.end() || secret.size() != step.node_secret.size() ||
            ::CRYPTO_memcmp(secret.data(), step.node_secret.data(), secret.size()) != 0)
            continue;
        // The poller takes a socket for a second owner only under another descriptor.
        auto& connection = arrivals[node->second] = std::make_unique<NodeConnection>(
            FileDescriptor(::fcntl(caller.socket.get(), F_DUPFD_CLOEXEC, 0)), poller_, node->second);
        connection->send(shared_bytes(step.origin_secret + "\n"));
        step.awaited.erase(node);
        step.last_arrival = now;
        reached_ = true;
    }
    return true;
}

SharedSteps::Arrivals SharedSteps::poll(Clock::time_point now) {
    constexpr std::size_t kMaxCallers = 64;
    for (std::size_t count = 0; count < kMaxCallers; ++count) {
        FileDescriptor socket = accept_connection(listener_);
        if (socket.get() < 0) break;
        poller_.add(socket.get(), owner_, Poller::Trigger::kChange);
        callers_.push_back({std::move(socket), {}});
    }
    Arrivals arrivals;
    callers_.remove_if([&](Caller& caller) { return identify(caller, arrivals, now); });
    while (callers_.size() > kMaxCallers) callers_.pop_front();
    for (Step& step : steps_) {
        step.srun->exchange();
        step.srun->enforce_deadline(now);
        const bool late = now - step.last_arrival >= launcher_.connect_timeout / 3;
        timed_out_ = timed_out_ || late;
        if (late || step.srun->exit_code())
            for (const auto& [name, host] : std::exchange(step.awaited, {})) arrivals[host] = nullptr;
    }
    steps_.remove_if([](const Step& step) { return step.srun->exit_code().has_value(); });
    return arrivals;
}

void SharedSteps::close() {
    listener_.socket.close();
    callers_.clear();
}

void SharedSteps::end(Clock::time_point deadline) {
    for (Step& step : steps_) step.srun->end(deadline);
}

}  // namespace shoal::client::push
