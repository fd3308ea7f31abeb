#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/join/disk_use.hpp"
#include "client/output/print.hpp"
#include "common/base/env_variable.hpp"
#include "common/text/units.hpp"

namespace shoal::client {

namespace {

struct DiskOptions {
    remote::RpcTargets rpc;
    std::vector<std::filesystem::path> directories;
    bool cleans = false;
    bool dry_run = false;
    bool json = false;
};

std::vector<join::StoredItem> stored_items(const DiskOptions& options, const remote::RpcAddress& daemon) {
    std::vector<join::StoredItem> items;
    try {
        items = join::items_of_daemon(daemon);
    } catch (const Error& failure) {
        if (failure.code() != ExitCode::kNoPeer || !options.rpc.addresses.empty()) throw;
        print_warning("no daemon is running, so its releases and downloads are left out");
    }
    std::vector<std::filesystem::path> directories = options.directories;
    for (const std::string& usual : {std::string("."), env_variable({"HOME"}), std::string("/srv")})
        if (std::error_code unknown;
            options.directories.empty() && std::filesystem::is_directory(usual, unknown))
            directories.emplace_back(usual);
    for (join::StoredItem& item : join::items_of_user(directories)) items.push_back(std::move(item));
    return items;
}

void run_disk(const DiskOptions& options) {
    const std::vector<remote::RpcAddress> daemons = daemons_of(options.rpc);
    if (daemons.size() > 1 || !is_on_this_host(daemons.front()))
        throw Error(ExitCode::kUsage, "--rpc", "must name the daemon of this host",
                    "run the command on each host");
    const bool deletes = options.cleans && !options.dry_run;
    Table table(
        {{"KIND"}, {"SIZE", Table::kRight}, wrapped_column("PATH"), wrapped_column("KEPT BECAUSE", true)});
    nlohmann::ordered_json list = nlohmann::ordered_json::array();
    std::uint64_t total = 0;
    std::uint64_t unneeded = 0;
    std::size_t failures = 0;
    for (join::StoredItem& item : stored_items(options, daemons.front())) {
        if (options.cleans && !item.kept.empty()) continue;
        try {
            if (deletes && !item.remove()) item.kept = "it is in use";
        } catch (const Error& failure) {
            item.kept = failure.what();
            ++failures;
        }
        total += item.bytes;
        if (item.kept.empty()) unneeded += item.bytes;
        table.add({item.kind, format_size(item.bytes), item.path, item.kept});
        list.push_back(
            {{"kind", item.kind}, {"path", item.path}, {"bytes", item.bytes}, {"kept", item.kept}});
    }
    if (options.json) {
        print_json(list);
    } else {
        if (!list.empty()) print_table(table);
        if (options.cleans)
            fmt::print("{} {}\n", deletes ? "freed" : "would free", format_size(unneeded));
        else
            fmt::print("{} in all, of which 'shoal clean' would free {}\n", format_size(total),
                       format_size(unneeded));
    }
    if (failures > 0)
        throw Error(ExitCode::kFileSystem, count_of(failures, "item"), "could not be deleted", "see above");
}

void add_disk_options(CLI::App& command, DiskOptions& options) {
    command
        .add_option("DIR", options.directories,
                    "Where to search for unfinished downloads of get and push, up to three levels deep; "
                    "default: the current directory, your home and /srv")
        ->check(CLI::ExistingDirectory.description(""));
    add_rpc_options(command, options.rpc, options.json);
}

}  // namespace

void setup_disk(CLI::App& app) {
    auto [command, options] =
        add_command(app, "disk", "Show the disk space that shoal uses on this host", run_disk);
    add_disk_options(command, options);
    command.footer("Examples:\n  shoal disk\n  shoal disk /data --json");
}

void setup_clean(CLI::App& app) {
    auto [command, options] =
        add_command(app, "clean", "Delete what shoal has stored and nothing needs", run_disk);
    options.cleans = true;
    command.add_flag("-n,--dry-run", options.dry_run, "Only show what would be deleted");
    add_disk_options(command, options);
    command.footer("Examples:\n  shoal clean --dry-run\n  shoal clean /data");
}

}  // namespace shoal::client
