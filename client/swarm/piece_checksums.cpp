#include "client/swarm/piece_checksums.hpp"

#include <utility>

#include "common/base/digest.hpp"

namespace shoal::client {

PieceChecksums::PieceChecksums(std::size_t pieces, std::string recorded)
    : pieces_(pieces),
      recorded_(recorded.size() == pieces * kSize ? std::move(recorded) : std::string(pieces * kSize, '\0')) {
}

void PieceChecksums::expect(std::size_t piece, std::string_view checksum) {
    const Lock lock(mutex_);
    if (piece < pieces_ && checksum.size() == kSize) expected_[piece] = checksum;
}

bool PieceChecksums::accept(std::size_t piece, std::string_view sha1) {
    const Lock lock(mutex_);
    const std::string known = recorded(piece);
    const auto expected = expected_.find(piece);
    if (!sha1.starts_with(known.empty() && expected != expected_.end() ? expected->second : known))
        return false;
    expected_.erase(piece);
    recorded_.replace(piece * kSize, kSize, sha1.substr(0, kSize));
    return true;
}

void PieceChecksums::forget(std::size_t piece) {
    const Lock lock(mutex_);
    recorded_.replace(piece * kSize, kSize, kSize, '\0');
}

void PieceChecksums::expect_bytes(std::size_t piece, std::string_view bytes) {
    Lock lock(mutex_);
    if (!expected_.contains(piece)) return;
    lock.unlock();
    const auto digest = sha1(bytes);
    expect(piece, std::string(digest.begin(), digest.begin() + kSize));
}

std::string PieceChecksums::of(std::size_t piece) const {
    const Lock lock(mutex_);
    return recorded(piece);
}

std::string PieceChecksums::recorded(std::size_t piece) const {
    const std::string checksum = piece < pieces_ ? recorded_.substr(piece * kSize, kSize) : "";
    return checksum.find_first_not_of('\0') == std::string::npos ? "" : checksum;
}

std::string PieceChecksums::all() const {
    const Lock lock(mutex_);
    return recorded_;
}

}  // namespace shoal::client
