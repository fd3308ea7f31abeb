#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "client/commands/push_command.hpp"
#include "client/swarm/network_threads.hpp"

namespace shoal::client {

void choose_network(const PushCommand& command, push::PushOptions& options) {
    const SessionProfile& profile = command.common.profile;
    const std::uint16_t port = options.network.port;
    options.listen = profile.listen;
    options.network = {profile.network,          profile.encryption,      profile.limit_up,
                       profile.limit_down,       profile.network_threads, port,
                       profile.first_extra_port, profile.peers_from};
    options.network.zone = profile.zone;
    options.network.tls = command.tls.value_or(profile.encryption != Encryption::kOff);
    options.network.yields = profile.yields;
    const int used = port == 0 ? kDefaultPort : port;
    if (profile.first_extra_port != 0 && used >= profile.first_extra_port &&
        used < profile.first_extra_port + network_threads(push::closed_profile(options.network, "")))
        throw Error(ExitCode::kUsage, "--extra-ports",
                    fmt::format("the range includes the hosts' port {}", used), "choose another first port");
}

/// A push finds its own peers and has its own key, so only some of the common options apply.
void add_push_network_options(CLI::App& command, PushCommand& options) {
    const std::set<std::string> kept{
        "--profile",    "--listen",     "--limit-up", "--limit-down", "--network-threads", "--extra-ports",
        "--peers-from", "--encryption", "--zone",     "--json",       "--quiet",           "--yield"};
    const std::size_t before = command.get_options().size();
    add_common_options(command, options.common);
    const std::vector<CLI::Option*> all = command.get_options();
    for (std::size_t i = before; i < all.size(); ++i)
        if (!kept.contains(all[i]->get_name())) command.remove_option(all[i]);
    command.get_option("--listen")
        ->description(
            "Address and port on which this machine accepts hosts that it cannot connect to; repeatable");
    command.get_option("--zone")->description(
        "Name of this machine's zone; those of the hosts are in the host file's second column");
    command.get_option("--peers-from")
        ->description(
            "Transfer only between addresses in this network; repeatable. This chooses one of several "
            "networks");
    CLI::Option* const encryption = command.get_option("--encryption");
    encryption->description("off is the same as --no-tls");
    command
        .add_flag_function(
            "--tls,!--no-tls", [&tls = options.tls](std::int64_t count) { tls = count > 0; },
            "Whether the transfer is encrypted; it is by default")
        ->group(encryption->get_group());
    add_value(command, "--port", options.push.network.port, "PORT",
              "TCP port on which the hosts accept peers; by default 6881 or a free one")
        ->check(CLI::Range(1, 65535))
        ->group("Network");
}

}  // namespace shoal::client
