#pragma once

#include <CLI/CLI.hpp>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/commands/common_options.hpp"
#include "client/output/seeding_report.hpp"
#include "client/remote/add_request.hpp"
#include "client/remote/torrent_calls.hpp"
#include "common/cli/help.hpp"
#include "common/cli/options.hpp"

namespace shoal::client {

/// Adds a command that calls `run` with its options. They live as long as the command.
template <typename Options>
std::pair<CLI::App&, Options&> add_command(CLI::App& app, const std::string& name,
                                           const std::string& description, void (*run)(const Options&)) {
    const auto options = std::make_shared<Options>();
    CLI::App* command = app.add_subcommand(name, description);
    command->callback([options, run] { run(*options); });
    return {*command, *options};
}

/// An option that takes one value, which the help calls `type`. It is repeatable if `value` is a vector.
template <typename Value>
CLI::Option* add_value(CLI::App& command, const std::string& names, Value& value, const std::string& type,
                       const std::string& help) {
    return command.add_option(names, value, help)->type_name(type)->allow_extra_args(false);
}

/// The options that are added during its lifetime appear under this heading in the help.
class OptionGroup {
  public:
    OptionGroup(CLI::App& command, const std::string& heading)
        : defaults_(*command.option_defaults()), before_(defaults_) {
        defaults_.group(heading);
    }
    ~OptionGroup() { defaults_ = std::move(before_); }

  private:
    CLI::OptionDefaults& defaults_;
    CLI::OptionDefaults before_;
};

/// Runs the body of a command that joins a swarm. With --json its Error is also reported as an event.
/// @param torrents  see Report
void run_job(const CommonOptions& common, const std::function<void(Job&)>& body, std::size_t torrents = 1);
/// Throws as session_profile().
SeedingOptions seeding_options(const CommonOptions& common,
                               std::optional<std::chrono::milliseconds> seed_for);

/// What the commands share that act on torrents of a daemon.
struct TorrentOptions {
    remote::RpcTargets rpc;
    bool json = false;
    std::vector<std::string> torrents;
};

/// --rpc, its credentials and --json.
void add_rpc_options(CLI::App& command, remote::RpcTargets& rpc, bool& as_json);
/// Adds the daemon's credentials from the service manager, unless an option names some.
remote::RpcTargets with_service_credentials(remote::RpcTargets rpc);
/// TORRENT...: numbers of `shoal list`, info-hashes, names, labels, or "all".
void add_torrent_arguments(CLI::App& command, std::vector<std::string>& torrents, bool required);

/// One of the words that are known; a slip gets the nearest. @param kind  "state": what such a word is
CLI::Validator known_word(const std::string& kind, const std::vector<std::string>& words);

/// --priority, as the RPC counts it: see remote::priority_words().
void add_priority_option(CLI::App& command, std::optional<int>& priority);
/// --down and --up.
void add_limit_options(CLI::App& command, remote::RateLimits& limits);
struct FollowOptions;
/// Those that `fleet join` has too, except --label.
void add_follow_options(CLI::App& command, FollowOptions& options);

/// How a daemon treats new torrents.
void add_torrent_options(CLI::App& command, remote::AddOptions& options);

/// What the commands share that take many torrents.
struct TorrentListOptions {
    std::string from_list;        ///< a file that names more of them; empty: none
    std::string order = "given";  ///< or "size": see largest_first()
};

/// --from-list and --sort.
void add_torrent_list_options(CLI::App& command, TorrentListOptions& options);

/// As named_torrents(), in the order in which they are to begin. Throws Error.
std::vector<std::string> listed_torrents(const std::vector<std::string>& named,
                                         const TorrentListOptions& options);

}  // namespace shoal::client
