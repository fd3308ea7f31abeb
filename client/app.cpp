#include "client/app.hpp"

#include <malloc.h>

#include <CLI/CLI.hpp>
#include <initializer_list>
#include <string_view>

#include "client/commands/commands.hpp"
#include "common/cli/help.hpp"
#include "common/cli/run_cli.hpp"

namespace shoal::client {
namespace {

/// glibc keeps up to eight heaps a core and grows the size from which memory goes straight back to the
/// system. A program that stays for months on every machine of a fleet is better small.
void keep_memory_small() {
#ifdef __GLIBC__
    ::mallopt(M_ARENA_MAX, 2);
    ::mallopt(M_MMAP_THRESHOLD, 512 << 10);
    ::mallopt(M_TRIM_THRESHOLD, 1 << 20);
#endif
}

/// Adds commands under one heading of the help.
void add_group(CLI::App& app, const char* heading, std::initializer_list<void (*)(CLI::App&)> setups) {
    for (const auto setup : setups) {
        setup(app);
        app.get_subcommands({}).back()->group(heading);
    }
}

void setup_program(CLI::App& app) {
    app.require_subcommand(1);
    add_group(app, "Transfer files", {setup_push, setup_get, setup_share, setup_seed});
    add_group(app, "Publish and follow releases",
              {setup_init, setup_fleet, setup_publish, setup_follow, setup_unfollow, setup_rollout,
               setup_rollback, setup_channel, setup_key});
    add_group(app, "Run and control daemons",
              {setup_daemon, setup_add, setup_wait, setup_list, setup_status, setup_top, setup_pause,
               setup_resume, setup_remove, setup_verify, setup_limit, setup_mirror});
    add_group(app, "Other tools", {setup_doctor, setup_disk, setup_clean, setup_dht_node, setup_portable});
    show_in_help(app, {"push", "get", "share", "seed", "init", "fleet", "publish", "follow", "rollback"});
    app.footer(
        "Examples:\n"
        "  shoal push model.bin --to /srv/models --hosts 'gpu[01-64]'\n"
        "  shoal share model.bin --tracker http://tracker:6969/announce");
}

}  // namespace

int run_app(int argc, char** argv) {
    keep_memory_small();
    // Only `push` and `fleet` run these commands, so they stay out of the help, the manual and the
    // completions.
    if (argc > 1 && std::string_view(argv[1]) == "push-agent")
        return run_cli(argc, argv, "shoal", "", setup_push_agent);
    if (argc > 1 &&
        (std::string_view(argv[1]) == "fleet-agent" || std::string_view(argv[1]) == "fleet-service"))
        return run_cli(argc, argv, "shoal", "", setup_fleet_agent);
    // The same applies to this one, which only the pods of the Helm chart run.
    if (argc > 1 && std::string_view(argv[1]) == "node") return run_cli(argc, argv, "shoal", "", setup_node);
    return run_cli(argc, argv, "shoal",
                   "Copy large files to many machines, which pass the pieces on to each other",
                   setup_program);
}

}  // namespace shoal::client
