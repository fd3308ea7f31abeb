#pragma once

#include <cstddef>
#include <exception>
#include <filesystem>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "client/remote/rpc_client.hpp"
#include "common/base/error.hpp"
#include "common/posix/parallel_for.hpp"

/// Several daemons asked side by side.
namespace shoal::remote {

/// The daemons that --rpc names, each once and in their order: lists for read_hosts(), of addresses for
/// parse_rpc_address(). The path of a file needs no '@'. Throws Error: kUsage, kFileSystem.
std::vector<RpcAddress> parse_daemons(const std::vector<std::string>& texts);

/// Which daemons are asked, and with which credentials.
struct RpcTargets {
    std::vector<std::string> addresses;  ///< as parse_daemons() takes them; none: this machine's daemon
    std::string auth;                    ///< "USER:PASSWORD"
    std::filesystem::path auth_file;
    std::filesystem::path token_file;
};

/// At least one. Throws Error.
std::vector<RpcAddress> daemons_of(const RpcTargets& targets);

/// Whether it is reached by a socket or a loopback address.
bool is_on_this_host(const RpcAddress& daemon);

/// "USER:PASSWORD" from the option or from the file; empty where neither is given. Throws Error (kUsage,
/// kFileSystem).
std::string rpc_credentials(const std::string& option, const std::filesystem::path& file);

constexpr std::size_t kAtOnce = 32;

/// What one of several daemons answered, or why it did not.
template <typename Answer>
struct Reply {
    std::string host;
    std::string site;  ///< empty if it is not known
    std::optional<Answer> answer;
    std::optional<Error> error;
};

/// One reply a daemon, in their order. `ask` takes an RpcClient&, and runs in several threads at a time.
template <typename Answer, typename Ask>
std::vector<Reply<Answer>> ask_all(const std::vector<RpcAddress>& daemons, const Ask& ask,
                                   std::size_t at_once = kAtOnce) {
    std::vector<Reply<Answer>> replies(daemons.size());
    parallel_for(daemons.size(), at_once, [&](std::size_t i, std::size_t) {
        replies[i].host = daemons[i].name;
        replies[i].site = daemons[i].site;
        try {
            RpcClient client(daemons[i]);
            replies[i].answer = ask(client);
        } catch (const Error& error) {
            replies[i].error = error;
        } catch (const std::exception& error) {
            replies[i].error = Error(ExitCode::kFailed, "invalid response from the daemon", error.what());
        }
    });
    return replies;
}

/// The replies of all daemons, each with its host. The host is empty if only one daemon was asked.
template <typename Answer>
struct Replies {
    std::vector<std::pair<std::string, Answer>> answers;
    std::vector<std::pair<std::string, Error>> failures;
};

/// Calls `ask` with an Rpc& for each daemon. Throws the Error of a daemon that is the only one.
template <typename Ask, typename Answer = std::invoke_result_t<Ask, Rpc&>>
Replies<Answer> ask_each(const RpcTargets& targets, const Ask& ask) {
    std::vector<Reply<Answer>> all = ask_all<Answer>(daemons_of(targets), ask);
    if (all.size() == 1 && all.front().error) throw Error(*all.front().error);
    Replies<Answer> replies;
    for (Reply<Answer>& reply : all) {
        if (reply.error)
            replies.failures.emplace_back(reply.host, *reply.error);
        else
            replies.answers.emplace_back(all.size() > 1 ? reply.host : "", std::move(*reply.answer));
    }
    return replies;
}

}  // namespace shoal::remote
