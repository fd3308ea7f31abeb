#include "client/session/abuse/damage_log.hpp"

#include <algorithm>
#include <utility>

namespace shoal::client {

void DamageLog::add(DamagedPiece piece) {
    const Lock lock(mutex_);
    pieces_.push_back(std::move(piece));
}

std::vector<DamagedPiece> DamageLog::take() {
    const Lock lock(mutex_);
    return std::exchange(pieces_, {});
}

void DamageLog::add_report(DamagedPiece piece) {
    constexpr std::size_t kMaxReports = 32;
    const auto is_same = [&](const DamagedPiece& one) {
        return one.torrent == piece.torrent && one.piece == piece.piece;
    };
    const Lock lock(mutex_);
    if (reports_.size() < kMaxReports && std::ranges::none_of(reports_, is_same))
        reports_.push_back(std::move(piece));
}

std::optional<DamagedPiece> DamageLog::take_report(std::chrono::steady_clock::time_point now) {
    const Lock lock(mutex_);
    if (reports_.empty() || now < next_report_) return std::nullopt;
    next_report_ = now + std::chrono::seconds(1);
    DamagedPiece report = std::move(reports_.front());
    reports_.pop_front();
    return report;
}

void DamageLog::use_checksums(const libtorrent::info_hash_t& torrent,
                              const std::shared_ptr<PieceChecksums>& checksums, int first, int step) {
    constexpr std::size_t kCleanEvery = 256;
    const Lock lock(mutex_);
    checksums_[torrent] = {checksums, first, step};
    if (checksums_.size() % kCleanEvery == 0)
        std::erase_if(checksums_, [](const auto& one) { return one.second.all.expired(); });
}

TorrentChecksums DamageLog::checksums(const libtorrent::info_hash_t& torrent) {
    const Lock lock(mutex_);
    const auto found = checksums_.find(torrent);
    if (found == checksums_.end()) return {};
    return {found->second.all.lock(), found->second.first, found->second.step};
}

}  // namespace shoal::client
