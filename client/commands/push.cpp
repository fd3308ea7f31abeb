#include "client/push/origin/push.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <map>
#include <optional>

#include "client/commands/common_options.hpp"
#include "client/commands/push_command.hpp"
#include "client/commands/remote_sources.hpp"
#include "client/push/agent/agent.hpp"
#include "client/push/source/source_tree.hpp"
#include "client/push/source/stall_guard.hpp"
#include "common/net/host_list.hpp"
#include "common/text/printable.hpp"
#include "common/text/url_secrets.hpp"
#include "manifest/open_writers.hpp"
#include "manifest/options/tree_options.hpp"
#include "manifest/path_rules.hpp"
#include "sources/hub_cache_source.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

struct PushArguments : PushCommand {
    std::vector<std::string> sources;
    RemoteSourceOptions remote;
    bool fill = false;
    bool hf_cache = false;
};

/// The content of a source on a server is its URL until push_group() replaces that by the path of its copy.
bool is_on_server(const manifest::CreateOptions& source) {
    return sources::is_remote(source.content.native());
}

std::unique_ptr<sources::ContentSource> open_url(const PushArguments& command, const std::string& url) {
    if (command.hf_cache) return std::make_unique<sources::HubCacheSource>(url);
    return sources::open_source(url, command.remote.s3, true);
}

void choose_file_rules(const PushArguments& command, push::PushOptions& options) {
    if (command.delete_extra && command.keep_extra)
        throw Error(ExitCode::kUsage, "--delete", "cannot be combined with --keep-extra",
                    "choose one of them");
    if (command.delete_extra) options.extra = ExtraFiles::kDelete;
    if (command.keep_extra || command.fill) options.extra = ExtraFiles::kKeep;
    if (command.fill) options.fill = command.delete_extra ? push::Fill::kMirror : push::Fill::kAdd;
}

/// Refuses what scp or a shell would interpret, but a host would take literally.
void require_plain_directory(const push::PushOptions& options) {
    const std::string first = options.directory.substr(0, options.directory.find('/'));
    const auto ambiguous = [&](std::string_view why, std::string_view advice) {
        return Error(ExitCode::kUsage, fmt::format("--to '{}'", options.directory), why,
                     fmt::format("{}, or begin with ./ if the directory has that name", advice));
    };
    const auto is_prefix = [&](const push::Host& host) { return first.starts_with(host.name + ":"); };
    if (first.ends_with(':') || first.ends_with(":~") || std::ranges::any_of(options.hosts, is_prefix))
        throw ambiguous("begins with a host", "name hosts only with --hosts");
    if (first.starts_with('$') || (first.starts_with('~') && first != "~"))
        throw ambiguous("the hosts expand neither variables nor ~USER", "write ~/DIR or an absolute path");
    if (first == "~" && options.launcher.sudo)
        throw ambiguous("with --sudo, it could mean your home or root's", "write an absolute path");
}

/// Also rejects a malformed URL.
void name_after_url(const PushArguments& command, const std::string& url, manifest::CreateOptions& create) {
    const std::string name = open_url(command, url)->name();
    if (create.name.empty()) create.name = name;
}

/// Checks all sources before any host is started.
std::vector<manifest::CreateOptions> choose_sources(const PushArguments& command,
                                                    const manifest::CreateOptions& common, const Job& job) {
    const char* const single = command.fill                      ? "--fill"
                               : !common.name.empty()            ? "--name"
                               : !command.tree.from_list.empty() ? "--from-list"
                                                                 : nullptr;
    if (single != nullptr && command.sources.size() > 1)
        throw Error(ExitCode::kUsage, single, "needs a single source", "push each source by itself");
    std::vector<manifest::CreateOptions> sources;
    std::map<std::string, std::string> by_name;
    for (const std::string& argument : command.sources) {
        const std::string typed = sources::canonical_location(argument);
        const bool remote = sources::is_remote(typed);
        const std::string shown =
            printable(remote ? without_url_secrets(sources::without_query(typed)) : typed);
        const push::StallGuard guard(shown, job);
        if (command.hf_cache && !typed.starts_with("hf://"))
            throw Error(ExitCode::kUsage, "--hf-cache", shown + " is not an hf:// URL",
                        "push it without that option");
        if (std::error_code error; !remote && !sources.empty() && !fs::exists(typed, error) && !error)
            throw Error(ExitCode::kUsage, printable(typed),
                        "was taken for another source, but does not exist",
                        "separate hosts with commas, and name their directory with --to");
        manifest::CreateOptions& create = sources.emplace_back(common);
        const fs::path source = remote ? fs::path(typed) : canonical_content(typed);
        if (command.fill && !remote && !fs::is_directory(source))
            throw Error(ExitCode::kUsage, "--fill", printable(typed) + " is not a directory",
                        "a file goes into DIR without that option");
        // The name is that of the path as it was typed, even if that is a symbolic link.
        create.content = remote ? "" : typed;
        if (remote) name_after_url(command, typed, create);
        create.name = manifest::choose_name(create);
        apply_tree_options(command.tree, create);
        create.record_private = false;  // a push sends all permissions beside the manifest
        // rsync would leave it out, but here the patterns apply only below a source.
        if (command.sources.size() > 1 &&
            !manifest::PathFilter{{}, command.tree.exclude, true}.enters_folder(create.name))
            throw Error(ExitCode::kUsage, shown, "is named as a source, but matches --exclude",
                        "remove it from the sources");
        create.content = source;
        if (const auto [other, is_new] = by_name.emplace(create.name, shown); !is_new && !command.hf_cache)
            throw Error(ExitCode::kUsage, other->second + " and " + shown,
                        "would have the same name on the hosts", "push one of them by itself, with --name");
    }
    return sources;
}

/// Files of one directory share a transfer, and so a login. With --keep-old each needs its own NAME.old.
std::vector<std::vector<manifest::CreateOptions>> group_sources(std::vector<manifest::CreateOptions> sources,
                                                                bool keep_old) {
    std::vector<std::vector<manifest::CreateOptions>> groups;
    std::map<fs::path, std::size_t> by_directory;
    for (manifest::CreateOptions& source : sources) {
        const fs::path directory = source.content.parent_path();
        const bool shares = !keep_old && !is_on_server(source) && fs::is_regular_file(source.content) &&
                            source.content.filename() == source.name && directory.has_filename();
        const std::size_t group =
            shares ? by_directory.emplace(directory, groups.size()).first->second : groups.size();
        if (group == groups.size()) groups.emplace_back();
        groups[group].push_back(std::move(source));
    }
    return groups;
}

/// Adds to the repository's directory in the hosts' caches, and leaves all else there alone.
void fill_hub_cache(push::PushOptions& options) {
    options.directory = fs::path(options.directory) / options.create.name;
    options.fill = push::Fill::kAdd;
    options.extra = ExtraFiles::kKeep;
    // The selection applied to the paths on the hub, not to those of the cache.
    torrentgen::apply_tree_options({}, options.create);
}

/// Lists a source on a server before any host is started.
void open_copy(const PushArguments& command, push::PushOptions& options, Job& job) {
    const RemoteContent remote = list_remote(open_url(command, options.create.content), options.create, job);
    const DownloadCache& cache = command.remote.cache;
    options.copy = options.dry_run ? remote.for_dry_run(cache) : remote.for_push(cache, options.checksum);
    options.create.content = options.copy->content();
    if (command.fill && !fs::is_directory(options.create.content))
        throw Error(ExitCode::kUsage, "--fill", "the URL is that of a single file",
                    "a file goes into DIR without that option");
    if (command.hf_cache) fill_hub_cache(options);
}

/// Completes the options for a group of sources.
void open_group(const PushArguments& command, const std::vector<manifest::CreateOptions>& group,
                push::PushOptions& options, Job& job) {
    manifest::CreateOptions& create = options.create = group.front();
    if (group.size() > 1) {
        options.fill = push::Fill::kNamedFiles;
        options.extra = ExtraFiles::kKeep;
        create.content = create.content.parent_path();
        create.name = "files";
        create.only.emplace();
        for (const manifest::CreateOptions& file : group) create.only->push_back(file.name);
    }
    job.facts = {};
    if (is_on_server(create)) open_copy(command, options, job);
    job.facts.name = create.name;
    const push::StallGuard guard(create.content, job);
    options.source = push::identify_source(create.content);
    if (group.size() == 1)
        for (const std::string& file : push::exclude_own_output(create))
            job.warn()(printable(file) + " is left out, because it receives the output of this push");
}

/// Throws unless a dry run shows that no host can have the earlier bytes of a stale source.
void require_no_copy(const push::StaleHashes& stale, push::PushOptions options, push::Logins& logins,
                     Job& job) {
    options.dry_run = true;
    std::vector<std::string> holders;
    try {
        for (const push::HostStatus& host : push::run_push(options, {false, true, true}, job, logins, false))
            if (host.done.outcome != push::Outcome::kCreated && host.done.outcome != push::Outcome::kSource &&
                !stale.lacking.contains(host.name))
                holders.push_back(host.name);
        if (holders.empty()) return;
    } catch (const Error& error) {
        if (error.code() == ExitCode::kInterrupted) throw;
    }
    throw Error(ExitCode::kMismatch, stale.what(),
                (holders.empty() ? "a host that could not be checked" : compress_hosts(holders)) +
                    " may have the earlier version, so nothing was replaced",
                "restore the file if it is damaged, or add --checksum to push it as it is now");
}

void push_group(const PushArguments& command, const push::PushOptions& common,
                const std::vector<manifest::CreateOptions>& group, push::Logins& logins, bool is_last,
                Job& job) {
    push::PushOptions options = common;
    const auto run = [&] {
        open_group(command, group, options, job);
        push::run_push(options, {command.common.json, command.common.quiet, options.dry_run}, job, logins,
                       is_last);
    };
    try {
        run();
    } catch (const push::StaleHashes& stale) {
        // The copy of a remote source is downloaded again. Any other change may be damage, unless it has a
        // writer.
        manifest::WriterProbe probe;
        const bool trusted = options.copy || std::ranges::any_of(stale.files, [&](const std::string& file) {
                                 return probe.writers_of(file) == manifest::Writers::kSome;
                             });
        if (!trusted) require_no_copy(stale, options, logins, job);
        job.warn()(
            std::string(stale.what()) + "; the push starts again and reads everything" +
            (trusted ? "" : ". Hosts that have the earlier bytes get the new ones only with --checksum"));
        options = common;
        options.checksum = true;
        options.stores_hashes =
            trusted;  // the earlier ones protect the hosts that this push does not include
        run();
    }
}

void run_push_command(const PushArguments& command) {
    run_job(command.common, [&](Job& job) {
        push::PushOptions options = command.push;
        if (options.timeout < push::kSilentAfter ||
            options.launcher.connect_timeout < std::chrono::seconds(1))
            throw Error(ExitCode::kUsage, "the timeout is too short",
                        "--timeout must be at least 3s, and --connect-timeout at least 1s");
        choose_hosts(command, options, job.warn());
        require_plain_directory(options);
        choose_file_rules(command, options);
        choose_network(command, options);
        if (const std::string& name = options.create.name; !name.empty())
            if (const auto problem = manifest::name_problem(name))
                throw Error(ExitCode::kUsage, fmt::format("--name '{}'", name), *problem,
                            "choose another name");
        manifest::choose_piece_size(options.create);  // rejects a bad size before any host is started
        // A host that fails must not keep the remaining sources from the others.
        std::optional<Error> failure;
        const auto groups = group_sources(choose_sources(command, options.create, job), options.keep_old);
        push::Logins logins(options.launcher, options.hosts.size(), job.stop);
        for (const auto& group : groups) {
            try {
                push_group(command, options, group, logins, &group == &groups.back(), job);
            } catch (const Error& error) {
                if (error.code() == ExitCode::kInterrupted || command.sources.size() == 1) throw;
                if (failure) job.warn()(failure->what());
                failure.emplace(error.code(), printable(job.facts.name), error.what());
            }
        }
        if (failure) throw Error(*failure);
    });
}

}  // namespace

void setup_push(CLI::App& app) {
    auto [command, options] = add_command(
        app, "push", "Copy a file or directory to many hosts over ssh or Slurm", run_push_command);
    command.add_option("SOURCE", options.sources, "Files, directories, or hf://, s3:// and https:// URLs")
        ->required();
    add_value(command, "--to", options.push.directory, "DIR",
              "Directory on the hosts; DIR/NAME becomes a copy of SOURCE")
        ->check(not_empty())
        ->required();
    add_value(command, "--hosts", options.hosts, "LIST",
              "Hosts, such as 'gpu[01-64],user@other:2222' or @FILE; repeatable. @INVENTORY:GROUP reads an "
              "Ansible group. The "
              "default is the nodes of the "
              "current Slurm job");
    add_value(command, "--name", options.push.create.name, "NAME",
              "Name on the hosts; default: that of SOURCE")
        ->check(not_empty());
    command.add_flag("-n,--dry-run", options.push.dry_run, "Show what would happen, and change nothing");
    command.add_flag("--delete", options.delete_extra,
                     "Delete the hosts' own files too, not only dropped ones; by default they move to "
                     "NAME.extra; excluded files always stay");
    command.add_flag("--fill", options.fill,
                     "Put the entries of SOURCE into DIR itself, which may be a mount point; its other files "
                     "stay unless --delete is given");
    command.add_flag(
        "--keep-extra", options.keep_extra,
        "Do not delete the files that SOURCE has dropped; the hosts' own files also stay where they are");
    command.add_flag("--checksum", options.push.checksum,
                     "Read all files, here and on the hosts, even if they seem unchanged");
    command.add_flag("--keep-old", options.push.keep_old, "Keep the replaced content as NAME.old");
    add_sync_option(command, options.push.sync);
    add_duration(command, "--timeout", options.push.timeout,
                 "Give up on a host after this long without progress");
    add_tree_options(command, options.tree);
    add_size(command, "--piece-size", options.push.create.piece_size,
             "Piece size; by default 64KiB to 5MiB, depending on the size of SOURCE");
    command
        .add_flag("--hf-cache", options.hf_cache,
                  "DIR is a Hugging Face cache, such as ~/.cache/huggingface/hub: add the hf:// source to it")
        ->excludes("--name", "--fill", "--delete", "--keep-old");
    add_remote_source_options(command, options.remote);
    add_launch_options(command, options);
    add_push_network_options(command, options);
    show_in_help(command,
                 {"--to", "--hosts", "--dry-run", "--delete", "--keep-extra", "--install", "--json"});
    command.footer(
        "Files that an earlier push created and SOURCE no longer has are deleted.\n\n"
        "Examples:\n  shoal push llama-70b --to /srv/models --hosts 'gpu[01-64]' --install\n"
        "  shoal push dataset --to /tmp     # in a Slurm job, to all of its nodes");
}

void setup_push_agent(CLI::App& app) {
    CLI::App* command = app.add_subcommand("push-agent", "The part of 'shoal push' that runs on each host");
    command->add_option("VERSION", "Version of the protocol on standard input and output")
        ->check(CLI::IsMember({push::kProtocolVersion}))
        ->required();
    command->callback(push::run_agent);
}

}  // namespace shoal::client
