#include "hashing/chunks/chunk_ids.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <utility>

namespace shoal::chunks {
namespace {

// FIPS 180-4, 5.1.2 and 5.3.6.2.
constexpr std::size_t kSha512Block = 128;
constexpr std::size_t kLengthField = 16;
constexpr std::array<std::uint64_t, 8> kInitialState{
    0x22312194fc2bf72c, 0x9f555fa3c84c64c2, 0x2393b86b6f53b151, 0x963877195940eabd,
    0x96283ee2a88effe3, 0xbe5e1e2553863992, 0x2b0199fc2c85b8aa, 0x0eb72ddc81c52ca2};

/// Supplies the blocks of one chunk after another, each with its padding.
class Lane {
  public:
    Lane(const hashing::Content& content, hashing::ReadPolicy& policy) : reader_(content, policy) {}

    void start(Chunk& chunk) {
        chunk_ = &chunk;
        unread_ = chunk.size;
        reader_.seek(chunk.offset);
        read();
    }

    /// Null while the lane is idle.
    [[nodiscard]] Chunk* chunk() const { return chunk_; }
    [[nodiscard]] const std::byte* data() const { return buffer_.data() + begin_; }
    [[nodiscard]] std::size_t blocks() const { return (end_ - begin_) / kSha512Block; }

    /// Returns the chunk if these were its last blocks, and otherwise null.
    Chunk* consume(std::size_t blocks) {
        begin_ += blocks * kSha512Block;
        if (begin_ < end_) return nullptr;
        if (unread_ == 0) return std::exchange(chunk_, nullptr);
        read();
        return nullptr;
    }

  private:
    static constexpr std::size_t kStep = 32U << 10;

    void read() {
        begin_ = 0;
        end_ = std::min<std::uint64_t>(unread_, kStep);
        reader_.read(buffer_.data(), end_);
        unread_ -= end_;
        if (unread_ > 0) return;
        const std::size_t padded = (end_ + kLengthField) / kSha512Block * kSha512Block + kSha512Block;
        std::fill(buffer_.data() + end_, buffer_.data() + padded, std::byte{0});
        buffer_[end_] = std::byte{0x80};
        for (std::size_t i = 0; i < sizeof(std::uint64_t); ++i)
            buffer_[padded - 1 - i] = static_cast<std::byte>(chunk_->size * 8 >> (8 * i));
        end_ = padded;
    }

    hashing::ContentReader reader_;
    std::vector<std::byte> buffer_ = std::vector<std::byte>(kStep + kSha512Block);
    Chunk* chunk_ = nullptr;
    std::uint64_t unread_ = 0;
    std::size_t begin_ = 0;
    std::size_t end_ = 0;
};

}  // namespace

void set_ids(std::span<Chunk> chunks, std::vector<std::size_t> chosen, const hashing::Content& content,
             hashing::ReadPolicy& policy, const hashing::Sha512Kernel& kernel) {
    // The shortest come last, so that the lanes end together.
    std::ranges::sort(chosen, std::greater<>(), [&](std::size_t one) { return chunks[one].size; });
    std::deque<Lane> lanes;
    while (lanes.size() < kernel.lanes) lanes.emplace_back(content, policy);
    std::vector<std::uint64_t> states(kInitialState.size() * kernel.lanes);
    std::vector<const std::byte*> data(kernel.lanes);
    for (auto next = chosen.begin();;) {
        const Lane* shortest = nullptr;
        for (std::size_t lane = 0; lane < lanes.size(); ++lane) {
            if (lanes[lane].chunk() == nullptr && next != chosen.end()) {
                lanes[lane].start(chunks[*next++]);
                for (std::size_t word = 0; word < kInitialState.size(); ++word)
                    states[word * kernel.lanes + lane] = kInitialState[word];
            }
            if (lanes[lane].chunk() != nullptr && (!shortest || lanes[lane].blocks() < shortest->blocks()))
                shortest = &lanes[lane];
        }
        if (shortest == nullptr) return;

        const std::size_t blocks = shortest->blocks();
        for (std::size_t lane = 0; lane < lanes.size(); ++lane)
            data[lane] = (lanes[lane].chunk() != nullptr ? lanes[lane] : *shortest).data();
        kernel.compress(states.data(), data.data(), blocks);

        for (std::size_t lane = 0; lane < lanes.size(); ++lane) {
            Chunk* const done = lanes[lane].chunk() != nullptr ? lanes[lane].consume(blocks) : nullptr;
            for (std::size_t i = 0; done != nullptr && i < done->id.size(); ++i)
                done->id[i] =
                    static_cast<std::uint8_t>(states[i / 8 * kernel.lanes + lane] >> (56 - i % 8 * 8));
        }
    }
}

}  // namespace shoal::chunks
