#include "client/send/remote_content.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <thread>

#include "client/content/existing_content.hpp"
#include "client/content/free_space.hpp"
#include "common/base/digest.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"
#include "manifest/ceiling.hpp"
#include "manifest/path_rules.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

RemoteContent::RemoteContent(std::shared_ptr<sources::ContentSource> source,
                             const manifest::CreateOptions& selection, Listener listener)
    : source_(std::move(source)), listener_(std::move(listener)) {
    if (const auto problem = manifest::name_problem(source_->name()))
        throw Error(ExitCode::kUsage, fmt::format("the name '{}'", source_->name()), *problem,
                    "check the URL");
    listing_ = source_->list(manifest::walk_options(selection), [this] {
        for (const std::string& notice : source_->take_notices()) listener_.warn(notice);
        return listener_.stopped();
    });
    manifest::check_ceiling(source_->name(), manifest::predict_size(selection, listing_));
    if (listing_.single_file) return;
    for (const std::string& warning : std::exchange(listing_.warnings, {})) listener_.warn(warning);
}

std::string RemoteContent::web_seed() const {
    for (const std::string& warning : listing_.warnings) listener_.warn(warning);
    return listing_.single_file ? listing_.files.front().web_seed : "";
}

fs::path RemoteContent::cache_entry(const DownloadCache& cache, const std::string& prefix) const {
    return cache.entry(prefix + source_->identity());
}

std::shared_ptr<LocalCopy> RemoteContent::open(const fs::path& directory) const {
    bool warned = false;
    return std::make_shared<LocalCopy>(directory, source_, listing_, [&] {
        if (!std::exchange(warned, true))
            listener_.warn("waiting for another command that uses the download of " +
                           printable(source_->name()));
        if (listener_.stopped()) throw Error(ExitCode::kInterrupted, source_->name(), "interrupted");
        std::this_thread::sleep_for(std::chrono::milliseconds(100));
    });
}

void RemoteContent::describe(const LocalCopy& copy) const {
    const std::string commit = source_->commit();
    listener_.tell(fmt::format("{}{}: {}, {} to download", printable(source_->name()),
                               commit.empty() ? "" : " at commit " + commit,
                               count_of(copy.files().size(), "file"),
                               copy.missing_bytes() == 0 ? "nothing" : format_size(copy.missing_bytes())));
}

void RemoteContent::prepare(LocalCopy& copy, const DownloadCache* cache) const {
    copy.lay_out();
    if (cache) cache->make_room(copy);
    const auto free = FreeSpace::of(copy.directory().parent_path());
    const char* const advice = cache ? "free some space, or choose another directory with --cache-dir"
                                     : "free some space, or run the command in another directory";
    if (const auto shortage =
            free ? free->shortage(source_->name(), copy.missing_bytes(), 0, advice) : std::nullopt)
        throw Error(*shortage);
    // Scripts may read what `share` prints for a single file.
    if (cache || !listing_.single_file) describe(copy);
}

std::shared_ptr<LocalCopy> RemoteContent::for_push(const DownloadCache& cache, bool distrust) const {
    auto copy = open(cache_entry(cache, ""));
    if (distrust) copy->distrust();
    prepare(*copy, &cache);
    return copy;
}

std::shared_ptr<LocalCopy> RemoteContent::for_dry_run(const DownloadCache& cache) const {
    const fs::path entry = cache_entry(cache, "");
    const auto cached = is_there(entry) ? open(entry) : nullptr;
    if (cached) describe(*cached);
    if (cached && cached->is_current()) return cached;
    std::string directory = fs::canonical(fs::temp_directory_path()) / "shoal-dry-run-XXXXXX";
    if (::mkdtemp(directory.data()) == nullptr) throw file_error(directory, errno);
    auto holes = open(directory);
    holes->lay_out();
    if (!cached) describe(*holes);
    listener_.warn("a dry run downloads nothing, so files that the hosts already have count as different");
    return holes;
}

std::shared_ptr<LocalCopy> RemoteContent::for_publish(const DownloadCache& cache) const {
    const fs::path entry = cache_entry(cache, "publish ");
    if (!cache.directory.empty()) make_directories(entry);
    auto copy = open(entry);
    prepare(*copy, &cache);
    return copy;
}

std::shared_ptr<LocalCopy> RemoteContent::open_beside(const fs::path& place) const {
    const std::string digest = sha256_hex(place.filename().string());
    return open(place.parent_path() / (".shoal-" + digest.substr(0, 32)));
}

std::shared_ptr<LocalCopy> RemoteContent::beside(const fs::path& place) const {
    auto copy = open_beside(place);
    prepare(*copy, nullptr);
    return copy;
}

}  // namespace shoal::client
