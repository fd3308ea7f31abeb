#include "client/daemon/torrents/content_places.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <numeric>
#include <system_error>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/file_selection.hpp"
#include "client/content/hard_links.hpp"
#include "client/receive/staging/link_check.hpp"
#include "client/receive/stored_destination.hpp"
#include "client/swarm/torrent_spec.hpp"

namespace shoal::daemon {

namespace fs = std::filesystem;

namespace {

std::unique_ptr<client::ContentWatch> new_watch(const Torrent& torrent, const manifest::Manifest& facts) {
    auto watch =
        std::make_unique<client::ContentWatch>(torrent.destination.wanted(facts), torrent.destination.path(),
                                               torrent.record.role == TorrentRole::kRelease);
    if (torrent.first_stamps) watch->extend_back_to(*torrent.first_stamps);
    return watch;
}

}  // namespace

Error source_is_read_only(const Torrent& source) {
    return {
        ExitCode::kFailed, source.destination.path().string(),
        fmt::format("is the published source of torrent {}, which the daemon only reads", source.number()),
        fmt::format("remove torrent {} first, or choose another directory", source.number())};
}

ContentPlaces::ContentPlaces(TorrentTable& torrents, StateStore& store, StateSaver& saver,
                             const client::Swarm& swarm)
    : torrents_(torrents), store_(store), saver_(saver), swarm_(swarm) {}

client::ContentPlace ContentPlaces::place_of(const Torrent& torrent) const {
    return {torrent.record.folder, torrent.record.name, [this, &torrent] {
                std::vector<std::string> files;
                const auto facts = facts_of(store_, torrent);
                if (!facts || facts->single_file) return files;
                for (const manifest::FileEntry& file : facts->files)
                    if (!file.pad) files.push_back(file.path);
                return files;
            }};
}

Torrent* ContentPlaces::other_owner(const Torrent& torrent) const {
    const client::ContentPlace here = place_of(torrent);
    for (Torrent* const other : torrents_.near(torrent)) {
        if (other->owns_place() && client::overlap(here, place_of(*other))) return other;
    }
    return nullptr;
}

const Torrent* ContentPlaces::source_at(const Torrent& torrent) const {
    if (torrent.is_source()) return &torrent;
    const client::ContentPlace here = place_of(torrent);
    for (const Torrent* const other : torrents_.near(torrent)) {
        if (!other->is_source()) continue;
        const client::ContentPlace there = place_of(*other);
        if (client::contains(here, there) || client::overlap(here, there)) return other;
    }
    return nullptr;
}

void ContentPlaces::require_replaceable(const Torrent& torrent) const {
    if (!client::is_there(torrent.destination.path())) return;
    // A release that was published from where it is may be restored.
    if (const Torrent* const source = source_at(torrent);
        source != nullptr && (source == &torrent || source->record.hash != torrent.record.hash))
        throw source_is_read_only(*source);
    torrent.destination.require_replaceable(true);
}

std::string ContentPlaces::difference(const Torrent& torrent, manifest::Match match) const {
    const auto facts = facts_of(store_, torrent);
    return facts ? torrent.destination.compare_tree(*facts, match) : "its manifest cannot be read";
}

void ContentPlaces::require_own(const Torrent& torrent) const {
    for (const Torrent* const other : torrents_.near(torrent)) {
        if (!other->record.is_staged() || other->record.removing ||
            other->destination.path() != torrent.destination.path())
            continue;
        throw Error(ExitCode::kFailed, torrent.destination.path().string(),
                    fmt::format("is the destination of another download, torrent {}", other->record.number),
                    "give one of them another directory, or have this one replace the other's content");
    }
}

Error ContentPlaces::not_its_own(const Torrent& torrent, const Torrent& owner) {
    return {ExitCode::kFailed, torrent.destination.path().string(),
            fmt::format("belongs to torrent {} ({}) now", owner.record.number, owner.record.name),
            fmt::format("remove torrent {}, or give one of them another directory", owner.record.number)};
}

std::optional<fs::path> ContentPlaces::find_link(const Torrent& torrent) const {
    const auto facts = facts_of(store_, torrent);
    return facts ? torrent.destination.find_link(*facts) : std::nullopt;
}

bool ContentPlaces::has_all_wanted(const Torrent& torrent) const {
    const std::vector<std::uint64_t> done = swarm_.file_progress(torrent.transfer.id());
    const std::uint64_t all_done = std::accumulate(done.begin(), done.end(), std::uint64_t{0});
    if (!done.empty() && all_done >= torrent.size) return true;
    const auto facts = facts_of(store_, torrent);
    if (!facts) return false;
    bool all = true;
    for_each_file(*facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
        if (torrent.record.wants(number) && (number >= done.size() || done[number] < file.size)) all = false;
    });
    return all;
}

bool ContentPlaces::only_lacks_files(const Torrent& torrent, const manifest::Manifest& facts,
                                     const std::vector<bool>& have) const {
    const TorrentRecord& record = torrent.record;
    if (record.done_at == 0 || record.file_choices.empty() || record.role == TorrentRole::kRelease ||
        source_at(torrent) != nullptr || other_owner(torrent) != nullptr)
        return false;
    const std::vector<bool> whole = client::whole_files(facts, have);
    bool only = true;
    for_each_file(facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
        if (record.wants(number) && record.is_placed(number) && !whole[number] &&
            client::is_there(client::file_path(facts, file, torrent.destination.path())))
            only = false;
    });
    return only;
}

std::vector<std::string> ContentPlaces::doubtful_files(const Torrent& torrent) const {
    const auto facts = facts_of(store_, torrent);
    if (!facts) return {};
    const std::vector<bool> whole = client::whole_files(*facts, torrent.record.have);
    const fs::path root = torrent.destination.path();
    std::vector<std::string> paths;
    for_each_file(*facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
        const std::string path = client::file_path_text(*facts, file, root);
        std::error_code error;
        const bool is_right = torrent.record.is_placed(number) &&
                              (whole[number] || torrent.transfer.is_joined()) &&
                              fs::file_size(path, error) == file.size;
        if (torrent.record.wants(number) && !is_right && fs::is_regular_file(fs::symlink_status(path, error)))
            paths.push_back(path);
    });
    return paths;
}

client::UpdatePlan::Paths ContentPlaces::files_of_other_owners(const Torrent& torrent) const {
    client::UpdatePlan::Paths paths;
    for (const Torrent* const other : torrents_.near(torrent)) {
        if (!other->owns_place() || other->destination.path() != torrent.destination.path()) continue;
        const auto facts = facts_of(store_, *other);
        if (!facts) continue;
        for_each_file(*facts, [&](std::uint32_t number, const manifest::FileEntry& file) {
            if (other->record.wants(number) && other->record.is_placed(number))
                paths.insert(facts->single_file ? "" : file.path);
        });
        for (const manifest::TreeEntry& entry : facts->tree_entries)
            if (!entry.link.empty()) paths.insert(entry.path);
    }
    return paths;
}

bool ContentPlaces::inspect(Torrent& torrent, const manifest::Manifest& facts, client::TorrentSpec& spec) {
    TorrentRecord& record = torrent.record;
    client::Destination& destination = torrent.destination;
    torrents_.place_changed(torrent);
    if (torrent.is_source() && !client::is_there(destination.path()))
        throw file_error(destination.path().string(), ENOENT);
    if (record.role == TorrentRole::kDownload && record.done_at != 0 && !record.is_staged() &&
        !client::is_there(destination.path()) && !destination.wanted(facts).files.empty())
        throw Error(ExitCode::kFileSystem, destination.path().string(), "is missing",
                    "mount its disk, or 'shoal resume' it to download it again", ENOENT);
    const auto save = [&] {
        record.have.clear();
        store_.save(record);
    };
    if (client::recover_delivery(destination, facts, save)) spec.have.clear();
    if (record.needs_delivery() && client::any_set(spec.have) && !torrent.transfer.has_reused()) {
        const client::StagedFiles* files = torrent.transfer.files();
        if (files == nullptr)
            files = &torrent.transfer.resume(
                facts, spec.have,
                client::decode_resume_record(record.staged_files).value_or(client::ResumeRecord()));
        spec.have = files->remaining(std::move(spec.have));
        // The session checks a paused torrent only when it is started.
        if (files->needs_full_check() && record.started) spec.have.clear();
    }
    const bool was_unverified = record.is_unverified();
    if (client::reconcile_pieces(destination, facts, torrent.match(), spec.have, record.done_at != 0,
                                 [&] { return other_owner(torrent) != nullptr; }) &&
        !torrent.watch) {
        auto watch = new_watch(torrent, facts);
        // The record shows writes while the daemon was not running, but not links and extra files. It has no
        // stamps yet if the daemon stopped between the check of existing content and its flush.
        if ((record.content_mark == 0 && record.done_at == 0 && !torrent.first_stamps) ||
            (record.content_mark != 0 && record.content_mark != watch->mark()) ||
            (record.content_ctime != 0 && watch->last_change_ns() > record.content_ctime) ||
            (record.role == TorrentRole::kRelease &&
             !destination.compare_tree(facts, torrent.match()).empty())) {
            destination.distrust();
        } else {
            const bool by_mark = record.content_ctime == 0 && !torrent.first_stamps;
            start_watch(torrent, std::move(watch));
            torrent.trusted_by_mark = by_mark;
        }
    }
    if (record.is_unverified() != was_unverified) saver_.touch(torrent);
    std::error_code error;
    const bool exists = fs::exists(destination.content_path(), error);
    // Without piece layers, only the session can tell the good pieces of a file that has changed.
    const bool known = torrent.transfer.has_reused() ? !spec.have.empty() && facts.files_without_layer == 0
                                                     : client::any_set(spec.have);
    spec.check = exists && !known && !record.is_unverified();
    if (spec.check) torrent.activity.state = Torrent::State::kCheckWaiting;
    return exists;
}

void ContentPlaces::start_watch(Torrent& torrent, std::unique_ptr<client::ContentWatch> watch) {
    torrent.watch = std::move(watch);
    torrent.first_stamps.reset();
    torrent.last_watch.reset();
    torrent.damage.clear();
    torrent.trusted_by_mark = false;
    TorrentRecord& record = torrent.record;
    const std::uint64_t mark = torrent.watch->mark();
    const std::int64_t ctime = std::max(torrent.watch->last_change_ns(), client::last_link_ns());
    if (mark != record.content_mark || ctime > record.content_ctime) saver_.touch(torrent);
    if (std::exchange(record.content_mark, mark) != mark || ctime > record.content_ctime)
        record.content_ctime = ctime;
}

bool ContentPlaces::has_verified_stamps(const Torrent& torrent, const manifest::Manifest& facts) {
    const client::ContentWatch now(torrent.destination.wanted(facts), torrent.destination.path());
    return now.mark() == torrent.record.content_mark && now.last_change_ns() <= torrent.record.content_ctime;
}

bool ContentPlaces::has_source_below(const fs::path& directory) const {
    std::error_code ignored;
    const std::string prefix = (fs::weakly_canonical(directory, ignored) / "").string();
    return std::ranges::any_of(torrents_, [&](const auto& one) {
        return one.second->is_source() &&
               fs::weakly_canonical(one.second->destination.path(), ignored).string().starts_with(prefix);
    });
}

void ContentPlaces::accept_own_links() {
    const std::int64_t last = client::last_link_ns();
    if (std::exchange(accepted_link_ns_, last) == last) return;
    for (const auto& [number, torrent] : torrents_) {
        if (torrent->record.role != TorrentRole::kRelease || !torrent->watch || !torrent->owns_place())
            continue;
        torrent->record.content_ctime = std::max(torrent->record.content_ctime, last);
        saver_.write_soon(*torrent);
    }
}

void ContentPlaces::watch(Torrent& torrent, const manifest::Manifest* facts) {
    // Existing content is served as soon as it has been read, which is before its flush.
    const bool is_adopted = torrent.first_stamps && torrent.record.done_at == 0 && torrent.owns_place();
    if (!(torrent.is_delivered() || is_adopted) || !(torrent.is<Settled>() || torrent.is<Standby>())) return;
    const auto stored = facts == nullptr ? facts_of(store_, torrent) : std::nullopt;
    if (facts != nullptr || stored) start_watch(torrent, new_watch(torrent, stored ? *stored : *facts));
}

}  // namespace shoal::daemon
