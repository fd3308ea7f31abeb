#include "client/commands/get_from_store.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>

#include "client/commands/remote_sources.hpp"
#include "client/content/existing_content.hpp"
#include "client/receive/replacement/version_switch.hpp"
#include "client/receive/staging/link_check.hpp"
#include "client/receive/staging/mount_points.hpp"
#include "client/receive/update/directories.hpp"
#include "client/send/range_fetcher.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/posix/rename.hpp"
#include "common/text/percent_encoding.hpp"
#include "manifest/options/tree_options.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

fs::path delivered_path(const LocalCopy& copy, const LocalCopy::File& file, const fs::path& place) {
    return file.on_disk == copy.content() ? place : place / file.listed.path;
}

manifest::Manifest paths_in(const LocalCopy& copy, const fs::path& place) {
    manifest::Manifest paths;
    paths.name = place.filename();
    for (const LocalCopy::File& file : copy.files()) {
        paths.single_file = file.on_disk == copy.content();
        paths.files.emplace_back().path = file.listed.path;
    }
    return paths;
}

/// The copy's record outlasts a delivery, so it recognises the unchanged files once it has links to them.
/// Each selection has its own.
std::shared_ptr<LocalCopy> open_with_delivered(const RemoteContent& remote, const fs::path& place,
                                               const std::vector<std::string>& globs) {
    const fs::path name =
        place.parent_path() /
        percent_encoded(fmt::format("{}/{}", place.filename().native(), fmt::join(globs, "\n")));
    if (const auto copy = is_there(place) ? remote.open_beside(name) : nullptr) {
        if (const auto link = link_in_the_way(place.parent_path(), {}, paths_in(*copy, place)))
            throw link_error(*link);
        for (const LocalCopy::File& file : copy->files()) {
            std::error_code downloaded_again;
            fs::create_directories(fs::path(file.on_disk).parent_path(), downloaded_again);
            fs::create_hard_link(delivered_path(*copy, file, place), file.on_disk, downloaded_again);
        }
    }
    return remote.open_beside(name);
}

bool is_delivered(const LocalCopy& copy, const LocalCopy::File& file, const fs::path& place) {
    return file.stored.verified && is_same_inode(file.on_disk, delivered_path(copy, file, place));
}

bool has_extra_files(const LocalCopy& copy, const fs::path& place) {
    if (!fs::is_directory(place)) return false;
    const auto is_file = [](const fs::directory_entry& one) {
        return !fs::is_directory(one.symlink_status());
    };
    return std::ranges::count_if(fs::recursive_directory_iterator(place), is_file) > std::ssize(copy.files());
}

/// @param adds_files  leaves all other files of the directory alone
void deliver_copy(const LocalCopy& copy, const fs::path& place, bool adds_files, bool replaces,
                  const manifest::CreateProgressFunction& progress) {
    if (!is_there(place) || !(adds_files || replaces)) {
        if (const int reason = rename_to_free_name(copy.content(), place))
            throw file_error(place.string(), reason);
        return require_stored_renames(place.parent_path());
    }
    VersionSwitch change(
        place, copy.content(), paths_in(copy, place),
        {.extra = adds_files ? ExtraFiles::kKeep : ExtraFiles::kDelete, .keeps_replaced = !replaces},
        [&](const std::string& file, const EntryStatus&) {
            return is_same_inode(path_below(copy.content(), file), path_below(place, file));
        },
        progress);
    if (!replaces && !change.replaced().empty())
        throw file_error(text_below(place, *change.replaced().begin()), EEXIST);
    change.run();
    change.finish();
}

}  // namespace

void get_from_store(const std::string& url, const S3Options& s3, const DownloadOptions& options, Job& job) {
    using Clock = std::chrono::steady_clock;
    const Clock::time_point began = Clock::now();
    manifest::CreateOptions selection;
    torrentgen::apply_tree_options({}, selection);
    selection.include = options.files;
    const RemoteContent remote = list_remote(sources::open_source(url, s3, true), selection, job);
    make_directories(options.target);
    const fs::path place = fs::absolute(options.target / job.facts.name).lexically_normal();
    resume_switch(place);
    const bool exists = is_there(place);
    const bool adds_files = !options.files.empty() && fs::is_directory(place);
    const auto copy = open_with_delivered(remote, place, options.files);
    const auto is_there_already = [&](const LocalCopy::File& file) {
        return is_delivered(*copy, file, place);
    };
    const bool has_all = std::ranges::all_of(copy->files(), is_there_already);
    const bool has_more = has_all && !adds_files && has_extra_files(*copy, place);
    const bool replaces = !adds_files ? exists : std::ranges::any_of(copy->files(), [&](const auto& file) {
        return is_there(place / file.listed.path) && !is_there_already(file);
    });
    DownloadResult result{place, copy->total_bytes()};
    job.facts.bytes = result.bytes;
    result.already_complete = has_all && !(has_more && options.force);
    if (result.already_complete || (replaces && !options.force)) {
        delete_recursively(copy->content());
        if (!has_all)
            throw Error(ExitCode::kMismatch, place.string(),
                        "exists, and is not a current download of this URL",
                        options.advice.replace + ", or " + options.advice.other_directory);
        if (has_more)
            job.warn()(place.string() + " contains files that the URL lacks: " + options.advice.extra_files);
        return job.report.done(job.facts, result);
    }
    if (exists) require_no_mount(place, !adds_files);
    remote.prepare(*copy, nullptr);
    result.downloaded = copy->missing_bytes();
    auto watch = [&, bytes = std::uint64_t{0}, moved_at = Clock::now()](const auto& progress) mutable {
        if (std::exchange(bytes, progress.bytes_done) != progress.bytes_done) moved_at = Clock::now();
        if (options.timeout && Clock::now() - moved_at >= *options.timeout)
            throw Error(ExitCode::kNoPeer, url, "timed out: no data is arriving");
        return job.on_hashed()(progress);
    };
    RangeFetcher(copy, SourceCheck({})).finish(watch, job.warn());
    if (options.sync) flush_existing(copy->content());
    deliver_copy(*copy, place, adds_files, exists && options.force, job.on_hashed());
    delete_recursively(copy->content());
    result.elapsed = std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - began);
    job.report.done(job.facts, result);
}

}  // namespace shoal::client
