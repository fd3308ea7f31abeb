#include "client/remote/daemons.hpp"

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <set>
#include <sstream>
#include <thread>
#include <utility>

#include "common/posix/secret_file.hpp"
#include "common/posix/text_file.hpp"
#include "common/text/text.hpp"

namespace shoal::remote {
namespace {

namespace fs = std::filesystem;

/// The path that `text` names a file of hosts by; empty where it is an address.
fs::path hosts_file(const std::string& text) {
    if (text.starts_with('@')) return text.substr(1);
    std::error_code ignored;
    const bool path = text.find('/') != std::string::npos && text.find(':') == std::string::npos;
    return path && fs::is_regular_file(text, ignored) ? fs::path(text) : fs::path();
}

std::vector<std::string> split(const std::string& text, char separator) {
    std::vector<std::string> parts;
    std::istringstream stream(text);
    for (std::string part; std::getline(stream, part, separator);) {
        if (const std::string_view word = trimmed(part); !word.empty()) parts.emplace_back(word);
    }
    return parts;
}

struct Line {
    std::string address;
    std::string site;
};

std::vector<Line> addresses_in(const fs::path& file) {
    constexpr std::size_t kMaxBytes = 16u << 20;
    std::vector<Line> addresses;
    for_each_entry(read_text_file(file, kMaxBytes), [&](const TextLine& line) {
        const std::string_view words = line.text.substr(0, line.text.find('#'));
        const std::string_view address = words.substr(0, words.find_first_of(" \t"));
        addresses.push_back({std::string(address), std::string(trimmed(words.substr(address.size())))});
    });
    if (addresses.empty())
        throw Error(ExitCode::kUsage, file.string(), "contains no daemon address",
                    "write one address per line");
    return addresses;
}

}  // namespace

std::vector<RpcAddress> parse_daemons(const std::vector<std::string>& texts) {
    std::vector<RpcAddress> daemons;
    std::set<std::pair<std::string, std::string>> seen;
    const auto add = [&](const std::string& text, const std::string& site = {}) {
        RpcAddress address = parse_rpc_address(text);
        address.site = site;
        if (seen.emplace(address.url, address.unix_socket).second) daemons.push_back(std::move(address));
    };
    for (const std::string& text : texts) {
        if (const fs::path file = hosts_file(text); !file.empty()) {
            for (const Line& line : addresses_in(file)) add(line.address, line.site);
        } else if (text.find('/') != std::string::npos) {
            add(text);  // of a URL or a socket: a comma is a part of it
        } else {
            const std::vector<std::string> parts = split(text, ',');
            if (parts.empty()) throw Error(ExitCode::kUsage, "--rpc", "is empty", "pass a daemon's address");
            for (const std::string& part : parts) add(part);
        }
    }
    return daemons;
}

std::string rpc_credentials(const std::string& option, const std::filesystem::path& file) {
    const std::string credentials = !option.empty() ? option : file.empty() ? "" : read_secret(file);
    if (!credentials.empty() && credentials.find(':') == std::string::npos)
        throw Error(ExitCode::kUsage, "credentials", "invalid format", "use USER:PASSWORD");
    return credentials;
}

std::vector<RpcAddress> daemons_of(const RpcTargets& targets) {
    auto daemons =
        parse_daemons(targets.addresses.empty() ? std::vector{RpcAddress().name} : targets.addresses);
    const std::string credentials = rpc_credentials(targets.auth, targets.auth_file);
    const std::string token = targets.token_file.empty() ? std::string() : read_secret(targets.token_file);
    for (RpcAddress& daemon : daemons) {
        daemon.credentials = credentials;
        daemon.token = token;
    }
    return daemons;
}

void run_side_by_side(std::size_t count, const std::function<void(std::size_t)>& task, std::size_t at_once) {
    if (count == 1) return task(0);
    std::atomic<std::size_t> next = 0;
    std::vector<std::thread> threads;
    for (std::size_t i = 0; i < std::min(count, at_once); ++i) {
        threads.emplace_back([&] {
            for (std::size_t one = next++; one < count; one = next++) task(one);
        });
    }
    for (std::thread& thread : threads) thread.join();
}

}  // namespace shoal::remote
