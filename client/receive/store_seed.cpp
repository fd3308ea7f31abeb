#include "client/receive/store_seed.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "client/content/file_selection.hpp"
#include "common/base/digest.hpp"
#include "sources/release_store.hpp"

namespace shoal::client {

struct StoreSeed::Listing {
    std::unique_ptr<sources::ContentSource> source;
    std::map<std::string, manifest::WalkedFile> files;  ///< by path in the manifest
};

StoreSeed::StoreSeed(Swarm& swarm, TorrentId torrent, const std::string& manifest_bytes,
                     manifest::Manifest manifest, const std::vector<std::int8_t>& choices,
                     OnFailure on_failure, TimePoint now)
    : swarm_(swarm),
      torrent_(torrent),
      manifest_(std::move(manifest)),
      hashes_(manifest::v1_hashes_of(manifest_bytes)),
      choices_(choices),
      on_failure_(std::move(on_failure)),
      progressed_at_(now) {
    for (const manifest::FileEntry& file : manifest_.files) offsets_.push_back(offsets_.back() + file.size);
}

void StoreSeed::work(TimePoint now) {
    if (now < next_look_) return;
    take_runs(now);
    const TorrentStatus status = swarm_.status(torrent_);
    if (is_fetching()) {
        const std::vector<bool> have = swarm_.have(torrent_);
        std::erase_if(claimed_, [&](const auto& one) {
            return (one.first < have.size() && have[one.first]) || now > one.second;
        });
    }
    const auto [own, shared] = status.limits_down;
    limit_.set_rate(own == 0 || shared == 0 ? own + shared : std::min(own, shared));
    if (lacks_seed(status, now) && now >= retry_at_) start_runs();
    next_look_ = now + std::chrono::milliseconds(is_fetching() ? 50 : 900);
}

bool StoreSeed::lacks_seed(const TorrentStatus& status, TimePoint now) {
    const bool downloads = status.state == TorrentStatus::State::kDownloading;
    if (status.bytes_have > most_bytes_ || !downloads) progressed_at_ = now;
    most_bytes_ = std::max(most_bytes_, status.bytes_have);
    // In a large swarm most hosts are not connected to a seed, but a tracker also lists seeds that have died.
    const std::chrono::seconds patience(status.tracker_seeds == 0 ? 5 : 30);
    // The number of hosts that begin doubles every two seconds, until the others receive pieces from them.
    const int hosts = std::max(status.tracker_leechers.value_or(0), status.peers + 1);
    const std::chrono::duration<double> delay(2 * std::log2(std::max(1.0, hosts * rank_)));
    has_begun_ = downloads && status.seeds == 0 && (has_begun_ || now - progressed_at_ >= patience + delay);
    return has_begun_;
}

void StoreSeed::take_runs(TimePoint now) {
    std::erase_if(runs_, [&](Run& run) {
        if (run.pieces.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return false;
        try {
            for (Piece& piece : run.pieces.get()) {
                swarm_.add_piece(torrent_, run.first, std::move(piece));
                claimed_[run.first++] = now + std::chrono::minutes(1);
            }
            if (now >= retry_at_) failure_.clear();
        } catch (const std::exception& failure) {
            claimed_.erase(claimed_.lower_bound(run.first), claimed_.lower_bound(run.end));
            if (now < retry_at_) return true;
            // An overwritten object would otherwise be downloaded, and paid for, without end.
            pause_ = std::min(2 * pause_, std::chrono::seconds(600));
            retry_at_ = now + pause_;
            listing_ = {};
            if (std::exchange(failure_, failure.what()) != failure.what())
                on_failure_(sources::store_url(manifest_.source), failure_);
        }
        return true;
    });
}

void StoreSeed::start_runs() {
    constexpr std::uint32_t kRunBytes = 8 << 20;
    constexpr std::size_t kMaxRuns = 8;
    const std::uint32_t run_pieces = std::max(1U, kRunBytes / manifest_.piece_size);
    // Twice the runs, so that the disk writes some while others arrive.
    const auto has_room = [&] {
        return runs_.size() < kMaxRuns && claimed_.size() < 2 * kMaxRuns * run_pieces;
    };
    if (!has_room()) return;
    const std::vector<bool> wanted = pieces_of(manifest_, [this](std::uint32_t file) {
        return file >= choices_.size() || choices_[file] != kUnwanted;
    });
    std::vector<bool> have = swarm_.have(torrent_);
    std::vector<int> holders = swarm_.availability(torrent_);
    have.resize(wanted.size());
    holders.resize(wanted.size());
    const auto is_needed = [&](std::uint32_t piece) {
        return piece < wanted.size() && wanted[piece] && !have[piece] && holders[piece] == 0 &&
               !claimed_.contains(piece);
    };
    std::vector<std::pair<std::uint32_t, std::uint32_t>> needed;
    for (std::uint32_t piece = 0; piece < wanted.size(); ++piece) {
        if (!is_needed(piece)) continue;
        if (needed.empty() || needed.back().second != piece || piece % run_pieces == 0)
            needed.emplace_back(piece, piece);
        ++needed.back().second;
    }
    // Hosts that start together thus download different pieces, and exchange them.
    std::ranges::shuffle(needed, random_);
    for (const auto& [first, end] : needed)
        if (has_room()) start_run(first, end);
}

void StoreSeed::start_run(std::uint32_t first, std::uint32_t end) {
    if (!listing_.valid()) listing_ = std::async(std::launch::deferred, &StoreSeed::list, this);
    const auto task = std::make_shared<std::packaged_task<std::vector<Piece>()>>(
        [this, listing = listing_, first, end] { return read(*listing.get(), first, end); });
    runs_.push_back({first, end, task->get_future()});
    for (; first < end; ++first) claimed_[first] = TimePoint::max();
    pool_.add([task] { (*task)(); });
}

std::shared_ptr<const StoreSeed::Listing> StoreSeed::list() const {
    auto listing = std::make_shared<Listing>(sources::open_store(manifest_.source));
    manifest::WalkOptions everything;
    everything.filter.hidden = true;
    const manifest::Walk walk = listing->source->list(everything, [this] { return stopping_.load(); });
    for (const manifest::WalkedFile& file : walk.files) listing->files.emplace(file.path, file);
    return listing;
}

std::size_t StoreSeed::file_at(std::uint64_t offset) const {
    return static_cast<std::size_t>(std::ranges::upper_bound(offsets_, offset) - offsets_.begin()) - 1;
}

std::vector<StoreSeed::Piece> StoreSeed::read(const Listing& listing, std::uint32_t first,
                                              std::uint32_t end) {
    const auto changed = [&](std::size_t file, const std::string& how) {
        return Error(ExitCode::kMismatch, manifest_.files[file].path,
                     how + " in the store since the release was published");
    };
    const sources::Stopped stopped = [this] { return stopping_.load(); };
    const std::uint64_t piece_size = manifest_.piece_size;
    const std::uint64_t begin = first * piece_size;
    const std::uint64_t last = std::min(end * piece_size, offsets_.back());
    std::string bytes;
    bytes.reserve(last - begin);
    const auto take = [&](std::string_view more) {
        bytes += more;
        received_at_ = std::chrono::steady_clock::now();
        limit_.wait(more.size(), stopped);
    };
    for (std::uint64_t at = begin; at < last; at = begin + bytes.size()) {
        const std::size_t index = file_at(at);
        const manifest::FileEntry& file = manifest_.files[index];
        const std::uint64_t count = std::min(last, offsets_[index + 1]) - at;
        const auto listed = listing.files.find(file.path);
        if (file.pad)
            bytes.append(count, '\0');
        else if (listed == listing.files.end())
            throw changed(index, "has been deleted");
        else if (listed->second.size != file.size)
            throw changed(index, "has been overwritten");
        else
            listing.source->read(listed->second, at - offsets_[index], count, take, stopped);
    }
    std::vector<Piece> pieces;
    for (std::uint64_t piece = first; piece < end; ++piece) {
        const std::string_view content =
            std::string_view(bytes).substr((piece - first) * piece_size, piece_size);
        const auto hash = sha1(content);
        if (hashes_.compare(piece * hash.size(), hash.size(), std::string(hash.begin(), hash.end())) != 0) {
            const std::size_t index = file_at(piece * piece_size);
            const bool is_alone =
                offsets_[index + 1] >= piece * piece_size + content.size() || manifest_.files[index + 1].pad;
            throw changed(index,
                          is_alone ? "has been overwritten" : "it or a later file has been overwritten");
        }
        pieces.emplace_back(content.begin(), content.end());
    }
    return pieces;
}

}  // namespace shoal::client
