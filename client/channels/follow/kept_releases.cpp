#include "client/channels/follow/kept_releases.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <set>
#include <system_error>
#include <utility>
#include <vector>

#include "channel/release_manifest.hpp"
#include "client/channels/follow/freed_space.hpp"
#include "client/channels/follow/linked_tree.hpp"
#include "client/channels/follow/release_marker.hpp"
#include "client/channels/follow/release_request.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"
#include "client/content/existing_content.hpp"
#include "client/daemon/api/trouble_reason.hpp"
#include "client/receive/reuse/chunk_reuse.hpp"
#include "client/receive/reuse/reuse.hpp"
#include "client/receive/reuse/shared_files.hpp"
#include "client/receive/staging/staging_folder.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/hex.hpp"

namespace shoal::daemon {
namespace {

/// A check that has ended with an error is not repeated, and has not shown that the files are intact.
bool needs_repair(const TorrentView& torrent) {
    return content_was_changed(torrent) || torrent.check_failed;
}

}  // namespace

KeptReleases::KeptReleases(const channel::Root& root, FollowRecord& record, Engine& engine, Calls calls)
    : root_(root),
      record_(record),
      engine_(engine),
      calls_(std::move(calls)),
      folders_(record.folder, record.placement),
      readers_(record.folder),
      started_at_(engine.steady_now()) {}

KeptReleases::Identity KeptReleases::identity() const {
    struct stat info {};
    if (::stat(record_.folder.c_str(), &info) != 0) return std::nullopt;
    return std::pair(info.st_dev, info.st_ino);
}

bool KeptReleases::holds_releases() const {
    namespace fs = std::filesystem;
    const std::vector<std::string> folders = numbered_folders(record_.folder);
    // The engine creates the directory of a torrent that it loads, but neither marks it nor makes it
    // read-only.
    return std::any_of(folders.begin(), folders.end(), [&](const std::string& folder) {
        std::error_code error;
        return (fs::status(folders_.path(folder), error).permissions() & fs::perms::owner_write) ==
                   fs::perms::none ||
               read_marker(record_.folder, root_, folder).has_value();
    });
}

void KeptReleases::note_vanishing() {
    const bool had_any =
        record_.releases.last_of([](const LocalRelease& one) { return one.complete; }) != nullptr;
    if (had_any && !holds_releases() && !std::exchange(vanished_, true))
        log::warning("a channel's directory has vanished with its releases: is its disk mounted?",
                     {{"channel", root_.name}, {"directory", record_.folder}});
}

bool KeptReleases::open() {
    const bool replaced = was_replaced();
    if (replaced && holds_releases()) vanished_ = false;
    note_vanishing();
    folders_.open();
    if (replaced) forget_what_was_replaced();
    opened_ = identity();
    // An earlier version wrote no markers.
    for (const LocalRelease& release : record_.releases.all())
        if (release.complete && client::is_there(folders_.path(release.root)) && !is_marked(release))
            mark(release);
    return adopt() || replaced;
}

bool KeptReleases::is_marked(const LocalRelease& release) const {
    const auto marked = read_marker(record_.folder, root_, release.folder);
    return marked && marked->hash == release.hash;
}

void KeptReleases::mark(const LocalRelease& release) const {
    try {
        write_marker(record_.folder, root_, release);
    } catch (const Error& failure) {
        log::warning("a release has no marker, so a reinstalled daemon will not adopt it",
                     {{"channel", root_.name}, {"why", failure.what()}});
    }
}

void KeptReleases::forget_what_was_replaced() {
    log::info("a channel's directory was replaced", {{"channel", root_.name}, {"directory", record_.folder}});
    record_.told_ended = false;  // its users have read the other directory
    std::vector<channel::ReleaseName> foreign;
    for (const LocalRelease& release : record_.releases.all()) {
        const bool is_foreign = client::is_there(folders_.path(release.folder)) && !is_marked(release);
        if (is_foreign) foreign.push_back(release.name);
        // An unfinished download has its files open in the other directory.
        if (const auto torrent = torrent_of(release); torrent && (is_foreign || !release.complete))
            engine_.remove(*torrent, false);
    }
    for (const channel::ReleaseName& name : foreign) record_.releases.remove(name);
}

bool KeptReleases::adopt() {
    bool any = false;
    for (const std::string& folder : numbered_folders(record_.folder)) {
        if (record_.releases.last_of([&](const LocalRelease& one) { return one.folder == folder; }) !=
            nullptr)
            continue;
        auto found = read_marker(record_.folder, root_, folder);
        if (!found || record_.releases.find(found->name) != nullptr) {
            log::warning("a directory is left alone: it is not known to be a release of this channel",
                         {{"channel", root_.name}, {"directory", folders_.path(folder).string()}});
            continue;
        }
        found->complete = found->adopted =
            !found->root.empty() && client::is_there(folders_.path(found->root));
        found->healthy = found->complete && folders_.is_current(found->target());
        found->used_at = 0;
        LocalRelease& release = record_.releases.add(std::move(*found));
        if (release.healthy) record_.releases.use(release);
        log::info("release adopted",
                  {{"channel", root_.name}, {"release", std::to_string(release.name.number)}});
        any = true;
    }
    return any;
}

bool KeptReleases::current_holds_data() const {
    namespace fs = std::filesystem;
    std::error_code error;
    const fs::file_status status = fs::symlink_status(folders_.link(), error);
    if (!fs::is_directory(status)) return fs::exists(status) && !fs::is_symlink(status);
    for (fs::recursive_directory_iterator entry(folders_.link(), error), end; !error && entry != end;
         entry.increment(error))
        if (!entry->is_symlink() && !entry->is_directory() && entry->hard_link_count() == 1) return true;
    return static_cast<bool>(error);
}

const LocalRelease* KeptReleases::current() const {
    // One look at the link, not one for each release.
    const std::string target = folders_.link_target();
    return record_.releases.last_of([&](const LocalRelease& one) {
        return target.empty() ? folders_.is_current(one.target()) : one.target() == target;
    });
}

void KeptReleases::switch_to(const LocalRelease& release) {
    if (record_.placement != Placement::kExchange && current() == nullptr && current_holds_data())
        throw Error(ExitCode::kFileSystem, folders_.link().string(),
                    "contains files that belong to no release", "move it away");
    const LocalRelease* const before = current();
    folders_.point_to(release.target());
    current_differs_ = false;
    if (before != nullptr) replaced_at_[before->folder] = engine_.steady_now();
    drop_partial();
}

std::optional<TorrentNumber> KeptReleases::torrent_of(const LocalRelease& release) const {
    return engine_.find_in(release.hash, folders_.path(release.folder));
}

bool KeptReleases::was_changed(const LocalRelease& release) const {
    if (!release.complete) return false;
    std::error_code error;
    if (!std::filesystem::exists(folders_.path(release.root), error)) return true;
    const auto torrent = torrent_of(release);
    return !torrent || needs_repair(engine_.view(*torrent));
}

bool KeptReleases::awaits_check(const LocalRelease& release) {
    const auto torrent = release.complete ? torrent_of(release) : std::nullopt;
    if (!torrent) return false;
    engine_.compare_stamps(*torrent);
    const TorrentState state = engine_.view(*torrent).state;
    return !was_changed(release) && (state == TorrentState::kCheckWaiting ||
                                     state == TorrentState::kChecking || state == TorrentState::kSeedWaiting);
}

std::string KeptReleases::damage() const {
    const LocalRelease* const release = current();
    if (release == nullptr) return {};
    if (!release->complete) return repaired_damage_;
    const auto torrent = torrent_of(*release);
    return torrent ? engine_.view(*torrent).damage : "";
}

bool KeptReleases::current_was_changed(const LocalRelease& release) {
    constexpr std::int64_t kFilesPerSecond = 500;  // keeps the comparison near one percent of a core
    constexpr std::int64_t kMinInterval = 9;
    if (record_.placement != Placement::kExchange || !release.complete) return false;
    if (engine_.steady_now() < compare_at_) return current_differs_;
    const auto torrent = torrent_of(release);
    compare_at_ =
        engine_.steady_now() + kMinInterval + (torrent ? engine_.view(*torrent).files / kFilesPerSecond : 0);
    return current_differs_ = !is_linked_tree(folders_.link(), folders_.path(release.target()));
}

bool KeptReleases::select(std::vector<std::string> files) {
    files_ = std::move(files);
    bool any = false;
    for (const LocalRelease& one : record_.releases.all()) {
        if (one.files == files_ || one.superseded) continue;
        LocalRelease& release = *record_.releases.find(one.name);
        const bool was_told = record_.told == release.name;
        release.name.digest = sha256(
            fmt::format("{} {} {}", channel::view(release.name.digest), release.folder, engine_.now()));
        if (was_told) record_.told = release.name;
        release.signed_bytes.clear();
        any = release.superseded = true;
    }
    return any;
}

LocalRelease& KeptReleases::enter(const channel::SignedRelease& release) {
    const channel::ReleaseName name = release.name();
    const auto is_recorded = [this](const std::string& folder) {
        return std::ranges::contains(record_.releases.all(), folder, &LocalRelease::folder);
    };
    LocalRelease& entry = record_.releases.enter(
        name, hash_of(release.release),
        [&] { return folders_.free_name(name.number, hex(channel::view(name.digest)), is_recorded); },
        files_);
    entry.publisher = channel::key_name(release.signature.id);
    entry.previous = release.release.previous;
    entry.signed_bytes = release.bytes;
    entry.signature = channel::write_signature(release.signature);
    return entry;
}

void KeptReleases::reopen(const LocalRelease& release) {
    const auto torrent = torrent_of(release);
    if (&release == current()) repaired_damage_ = damage();
    record_.releases.doubt(release.folder);
    calls_.save();
    folders_.make_writable(release.folder);
    if (torrent) engine_.remove(*torrent, false);
}

bool KeptReleases::may_be_needed(const LocalRelease& release) const {
    constexpr std::int64_t kGraceSeconds = 10;
    const auto replaced = replaced_at_.find(release.folder);
    const std::int64_t since = replaced == replaced_at_.end() ? started_at_ : replaced->second;
    if (release.used_at != 0 &&
        (engine_.steady_now() - since < kGraceSeconds || ReleaseReaders::are_mounts_hidden()))
        return true;
    const auto torrent = torrent_of(release);
    return torrent && engine_.view(*torrent).peers_receiving > 0;
}

bool KeptReleases::is_in_use(const LocalRelease& release) {
    return release.complete &&
           (folders_.contains_mount(release.folder) ||
            folders_.contains_mount(ReleaseFolders::tree_name(release.folder)) ||
            engine_.has_source_below(folders_.path(release.folder)) ||
            readers_.is_in_use(release.target(), engine_.steady_now()) ||
            readers_.is_in_use(ReleaseFolders::tree_name(release.folder), engine_.steady_now()));
}

bool KeptReleases::tidy(std::size_t keep, const Wanted& wanted) {
    constexpr std::size_t kMaxExtraReleases = 100;
    std::vector<channel::ReleaseName> spare = record_.releases.spare(keep, current(), wanted);
    // Nothing repairs an older release that the disk has damaged, and a rollback would download it anyway.
    for (const LocalRelease& release : record_.releases.all()) {
        const auto torrent = release.complete ? torrent_of(release) : std::nullopt;
        const bool is_useless =
            (torrent && !engine_.view(*torrent).damage.empty()) ||
            (release.superseded && current() != nullptr && !current()->superseded && current()->healthy);
        if (is_useless && !wanted(release.name) && &release != current() &&
            (release.superseded || !folders_.is_current(release.target())) &&
            std::ranges::count(spare, release.name) == 0)
            spare.push_back(release.name);
    }
    bool any = false;
    for (const channel::ReleaseName& name : spare) {
        const LocalRelease& release = *record_.releases.find(name);
        if (release.complete && record_.releases.all().size() <= keep + kMaxExtraReleases &&
            may_be_needed(release))
            continue;
        if (!record_.releases.shares_folder(release) && is_in_use(release)) continue;
        remove(release);
        any = true;
    }
    return any;
}

bool KeptReleases::free_space(std::uint64_t bytes, bool with_previous, const Wanted& wanted) {
    std::map<std::string, std::vector<channel::ReleaseName>> by_folder;
    std::vector<channel::ReleaseName> chosen;
    FreedSpace freed;
    for (const channel::ReleaseName& name :
         record_.releases.spare(with_previous ? 0 : 1, current(), wanted)) {
        const LocalRelease& release = *record_.releases.find(name);
        // Releases with the same content share a directory, which goes only with the last of them.
        std::vector<channel::ReleaseName>& sharing = by_folder[release.folder];
        sharing.push_back(name);
        if (std::ssize(sharing) <
                std::ranges::count(record_.releases.all(), release.folder, &LocalRelease::folder) ||
            is_in_use(release))
            continue;
        chosen.insert(chosen.end(), sharing.begin(), sharing.end());
        freed.add(folders_.path(release.folder));
        freed.add(folders_.path(ReleaseFolders::tree_name(release.folder)));
        if (freed.bytes() < bytes) continue;
        for (const channel::ReleaseName& one : chosen) remove(*record_.releases.find(one));
        return true;
    }
    return false;
}

void KeptReleases::remove(const LocalRelease& release) {
    if (!record_.releases.shares_folder(release)) {
        ReleaseFolders::Lists lists;
        if (const auto torrent = torrent_of(release)) {
            std::set<std::string, std::less<>> paths;
            for (FileView& file : engine_.files(*torrent)) paths.insert(std::move(file.path));
            if (!paths.empty())
                lists = [paths = std::move(paths), parts = release.parts_file()](std::string_view path) {
                    return paths.contains(path) || path == parts;
                };
            engine_.remove(*torrent, false);
        }
        if (!release.complete) keep_partial(release);
        if (const std::filesystem::path hidden = folders_.hide(release.folder, lists); !hidden.empty())
            calls_.delete_later(hidden);
        remove_marker(record_.folder, release.folder);
        replaced_at_.erase(release.folder);
    }
    log::info("release removed", {{"channel", root_.name}, {"release", std::to_string(release.name.number)}});
    record_.releases.remove(release.name);
}

void KeptReleases::discard(const LocalRelease& release) {
    remove(release);
    drop_partial();
}

std::optional<channel::Package> KeptReleases::own_package(const LocalRelease& release,
                                                          channel::ChunkIndexIs index) const {
    const auto torrent = engine_.find(release.hash);
    if (!torrent || release.signed_bytes.empty()) return std::nullopt;
    try {
        channel::Package own{
            channel::read_signed_release(release.signed_bytes, release.signature, root_, "a release"),
            read_file(engine_.torrent_file(*torrent), client::kMaxManifestOfRelease)};
        if (!channel::manifest_problem(own.release.release, own.manifest, index).empty()) return std::nullopt;
        return own;
    } catch (const Error&) {
        return std::nullopt;  // its key was replaced, for example
    }
}

std::string KeptReleases::package(const channel::Sha256& digest) const {
    const LocalRelease* const release = record_.releases.with_digest(digest);
    const auto torrent = release == nullptr ? std::nullopt : torrent_of(*release);
    if (!torrent || needs_repair(engine_.view(*torrent))) return {};  // a rollback to it might find no copy
    // A manifest that came from peers lacks the chunk index.
    const auto own = own_package(*release, channel::ChunkIndexIs::kRequired);
    return own ? channel::write_package(own->release, own->manifest) : "";
}

std::uint64_t KeptReleases::bytes_to_download(const channel::Package& next) const {
    const LocalRelease* const start = current();
    const auto torrent = start == nullptr || !start->complete ? std::nullopt : torrent_of(*start);
    const std::string file = torrent ? engine_.torrent_file(*torrent) : "";
    if (file.empty()) return static_cast<std::uint64_t>(next.release.release.size);
    const std::string manifest = read_file(file, client::kMaxManifestOfRelease);
    const std::uint64_t new_files = client::bytes_of_new_files(next.manifest, manifest);
    return std::min(new_files, client::bytes_to_fetch(next.manifest, manifest).value_or(new_files));
}

void KeptReleases::keep_partial(const LocalRelease& release) {
    namespace fs = std::filesystem;
    if (release.root.empty()) return;
    const fs::path staged = client::StagingFolder(folders_.path(release.folder), release.hash)
                                .content(fs::path(release.root).filename());
    if (!client::is_there(staged)) return;
    drop_partial();
    std::error_code lost;  // then the data is downloaded again
    // It leaves the staging directory, which has protected its private files.
    fs::permissions(staged, fs::perms::group_all | fs::perms::others_all, fs::perm_options::remove, lost);
    fs::rename(staged, folders_.path(client::kPartialRelease), lost);
}

void KeptReleases::drop_partial() {
    if (const std::filesystem::path hidden = folders_.hide(client::kPartialRelease); !hidden.empty())
        calls_.delete_later(hidden);
}

void KeptReleases::leave() {
    drop_partial();
    for (const LocalRelease& release : record_.releases.all())
        if (const auto torrent = torrent_of(release)) engine_.remove(*torrent, false);
}

}  // namespace shoal::daemon
