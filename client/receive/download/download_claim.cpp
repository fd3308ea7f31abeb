#include "client/receive/download/download_claim.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/verified_note.hpp"
#include "client/metainfo/magnet.hpp"
#include "client/metainfo/resolve.hpp"
#include "common/base/error.hpp"

namespace shoal::client {
namespace {

constexpr std::chrono::milliseconds kPollEvery{150};
constexpr int kPollsForNote = 5;

bool names(const Magnet& magnet, const manifest::Manifest& manifest) {
    const auto same = [](const std::string& of_link, const std::string& of_manifest) {
        return of_link.empty() || of_link == of_manifest;
    };
    return same(magnet.info_hash_v1, manifest.info_hash_v1) &&
           same(magnet.info_hash_v2, manifest.info_hash_v2);
}

std::optional<std::string> load_saved_manifest(const StagingFolder& staging) {
    try {
        return staging.load_manifest();
    } catch (const Error& error) {
        if (error.error_number() != ENOENT) throw;
        return std::nullopt;  // another process has just removed the staging directory
    }
}

}  // namespace

DownloadClaim::DownloadClaim(DownloadContent content, DownloadOptions options, DownloadListener& listener,
                             DeliveryMethod* pushed)
    : content_(std::move(content)),
      options_(std::move(options)),
      listener_(listener),
      is_push_(pushed != nullptr),
      destination_(record_, pushed) {}

void DownloadClaim::start(TimePoint now) {
    last_poll_ = holder_progressed_ = now;
    const TorrentSource& source = content_.source;
    if (source.magnet.empty()) {
        if (!is_push_) content_.manifest = manifest::parse_manifest(source.manifest, source.label);
        open_destination(content_.manifest.info_hash());
        select_content();
        return attempt();
    }
    const Magnet magnet = parse_magnet(source.magnet);
    for (const std::string& peer : magnet.peers) {
        try {
            const auto found = resolve(peer);
            options_.peers.insert(options_.peers.end(), found.begin(), found.end());
        } catch (const Error& unknown) {
            listener_.on_warning(unknown.what());  // others may be found
        }
    }
    open_destination(magnet.info_hash());
    attempt();
}

void DownloadClaim::open_destination(const std::string& info_hash) {
    const std::filesystem::path folder = absolute(options_.target);
    // After a symbolic link, ".." is not the preceding directory.
    record_.folder = std::count(folder.begin(), folder.end(), "..") > 0 ? weakly_canonical(folder)
                                                                        : folder.lexically_normal();
    record_.hash = info_hash;
    record_.reuse = options_.reuse;
    record_.keep_old = options_.keep_old;
    destination_.stage();
    if (options_.force) destination_.allow_replacing();
    progress_ = destination_.staging().progress_marker();
    leave_request_ = ProgressMarker(destination_.staging().folder() / "leave");
}

void DownloadClaim::accept_manifest(std::string bytes, manifest::Manifest manifest) {
    holder_progressed_ = last_poll_;  // the metadata is progress
    content_.source.manifest = std::move(bytes);
    content_.manifest = std::move(manifest);
    select_content();
    attempt();
}

void DownloadClaim::select_content() {
    const manifest::Manifest& manifest = content_.manifest;
    const std::string& link = content_.source.magnet;
    const Magnet magnet = link.empty() ? Magnet() : parse_magnet(link);
    const FileSelection chosen = options_.files.empty() ? select_places(manifest, magnet.files)
                                                        : select_files(manifest, options_.files);
    record_.name = manifest.name;
    record_.file_choices = chosen.choices;
    content_.wanted_bytes = chosen.bytes;
    content_.wanted_pieces = chosen.pieces;
    if (const std::string remark = manifest::remark_on(manifest); !remark.empty())
        listener_.on_warning(remark);
    listener_.on_metadata({manifest.name, manifest.info_hash(), chosen.bytes, chosen.pieces, chosen.files});
}

void DownloadClaim::attempt() {
    const State before = state_;
    state_ = content_.source.manifest.empty() ? find_manifest() : find_content();
    if (state_ == State::kWaiting && before != State::kWaiting)
        listener_.on_waiting("waiting for another process that is downloading this torrent into " +
                             options_.target.string());
}

bool DownloadClaim::poll(TimePoint now) {
    if (state_ != State::kWaiting || now - last_poll_ < kPollEvery) return false;
    last_poll_ = now;
    if (progress_.was_touched()) {
        holder_progressed_ = now;
        listener_.on_other_progress();
    }
    attempt();
    if (state_ == State::kWaiting && options_.timeout && inherited_stall() >= *options_.timeout)
        throw Error(ExitCode::kNoPeer, content_.source.label,
                    "timed out: the other process that is downloading this torrent makes no progress");
    return state_ != State::kWaiting;
}

DownloadClaim::State DownloadClaim::find_manifest() {
    const Magnet magnet = parse_magnet(content_.source.magnet);
    try {
        std::optional<std::string> saved = load_saved_manifest(destination_.staging());
        // An earlier run has checked its hash, but the file may have changed since.
        if (saved) content_.manifest = manifest::parse_manifest(*saved, content_.source.label);
        if (saved && names(magnet, content_.manifest)) {
            options_.trackers.insert(options_.trackers.end(), magnet.trackers.begin(), magnet.trackers.end());
            select_content();
            content_.source.manifest = std::move(*saved);
            return find_content();
        }
    } catch (const Error& damaged) {
        if (damaged.code() != ExitCode::kBadTorrent) throw;
    }
    if (!try_lock()) return State::kWaiting;
    destination_.staging().open();
    return State::kNeedsMetadata;
}

DownloadClaim::State DownloadClaim::find_content() {
    // Content that is only to be read needs no lock, so any number of processes verify it in parallel.
    const bool cheap_to_check = !options_.force || is_push_;
    if (cheap_to_check && record_.wants_all() && !is_there(destination_.staging().folder()) && has_content())
        return State::kInPlace;
    bool busy = false;
    try {
        busy = !try_lock();
    } catch (const Error&) {
        // A read-only directory may have the content already. Otherwise prepare() throws this again.
        if (!is_there(destination_.path())) throw;
    }
    if (content_.lacks_hashes() && busy) return State::kNeedsHashes;
    if (busy) {
        if (holder_has_delivered() && has_content()) return State::kInPlace;
        if (is_push_ && polls_since_delivery_ >= kPollsForNote) leave_request_.touch_if_due();
        return State::kWaiting;
    }
    const bool was_delivered = destination_.resume_delivery(content_.manifest);
    if (has_content()) {
        // Otherwise it may belong to a run that wanted more files, and can go on.
        staging_obsolete_ = record_.wants_all() || was_delivered;
        return State::kInPlace;
    }
    destination_.stage();
    destination_.prepare(content_.manifest);
    return State::kStaged;
}

bool DownloadClaim::try_lock() {
    locked_ = destination_.staging().try_lock();
    had_to_wait_ = had_to_wait_ || !locked_;
    leave_request_.was_touched();  // a request to an earlier holder does not count
    return locked_;
}

bool DownloadClaim::has_content() {
    if (!is_push_ && options_.goals.any() && is_there(destination_.path()))
        first_stamps_.emplace(destination_.wanted(content_.manifest), destination_.path());
    const std::string differs = destination_.verify(
        content_.manifest, {content_.source.manifest, options_.believe_verified, had_to_wait_, checking()});
    if (record_.is_owned()) return true;
    destination_.require_replaceable(options_.force);
    if (differs.empty() || options_.force) return false;
    throw Error(ExitCode::kMismatch, destination_.path().string(),
                fmt::format("already exists with different content ({})", differs),
                options_.advice.replace + ", or " + options_.advice.other_directory);
}

bool DownloadClaim::holder_has_delivered() {
    std::error_code missing;
    if (!equivalent(destination_.staging().session_folder() / record_.name, destination_.path(), missing)) {
        polls_since_delivery_ = 0;
        return false;
    }
    // The note that saves the hashing follows the delivery by a moment, if the file system can store it.
    if (polls_since_delivery_ >= kPollsForNote) return false;
    if (++polls_since_delivery_ < kPollsForNote && record_.wants_all() &&
        !is_noted_verified(content_.manifest, destination_.path()))
        return false;
    polls_since_delivery_ = kPollsForNote;
    return true;
}

manifest::CreateProgressFunction DownloadClaim::checking() {
    return [this](const manifest::CreateProgress& checked) {
        if (locked_) progress_.touch_if_due();
        return listener_.on_checking(checked.bytes_done, checked.bytes_total);
    };
}

void DownloadClaim::commit_delivery() {
    destination_.commit();
    staging_obsolete_ = true;
}

void DownloadClaim::release() {
    locked_ = false;
    if (const std::unique_ptr<StagingFolder> staging = destination_.exchange_staging())
        staging_obsolete_ ? staging->remove_leftovers() : staging->remove_if_unused();
}

}  // namespace shoal::client
