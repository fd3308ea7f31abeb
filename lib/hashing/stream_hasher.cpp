#include "hashing/stream_hasher.hpp"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cerrno>

#include <future>
#include "common/base/error.hpp"
#include "hashing/kernel_choice.hpp"
#include "hashing/lane_hasher.hpp"
#include "hashing/merkle.hpp"

namespace shoal::hashing {
namespace {

/// Cuts what arrives into pieces and blocks.
class StreamHasher {
  public:
    explicit StreamHasher(const HashOptions& options)
        : options_(options), sha1_(KernelChoice::measured(Algorithm::kSha1).best(1)) {
        sha1_.start(1);
    }

    /// All but the last call bring a multiple of a block.
    void add(const std::byte* data, std::size_t bytes) {
        while (bytes > 0) {
            if (in_piece_ == options_.piece_size) end_piece(options_.piece_size / kBlockBytes);
            const std::size_t part = std::min<std::size_t>(bytes, options_.piece_size - in_piece_);
            const std::size_t whole = part / kCompressBytes * kCompressBytes;
            if (options_.sha1) sha1_.update(std::span(&data, 1), whole);
            tail_.assign(data + whole, data + part);
            if (options_.sha256) add_blocks(data, part);
            in_piece_ += part;
            data += part;
            bytes -= part;
        }
    }

    PieceHashes finish() {
        // A file of no more than one piece has a tree as wide as its blocks need.
        const bool single = piece_ == 0;
        if (in_piece_ > 0)
            end_piece(single ? std::bit_ceil(leaves_.size()) : options_.piece_size / kBlockBytes);
        result_.unreadable.resize(piece_);
        return std::move(result_);
    }

  private:
    static const LaneKernel& sha256_kernel(std::size_t messages) {
        return KernelChoice::measured(Algorithm::kSha256).best(messages);
    }

    void add_blocks(const std::byte* data, std::size_t bytes) {
        messages_.clear();
        for (std::size_t at = 0; at < bytes; at += kBlockBytes) {
            messages_.push_back({data + at, std::min(kBlockBytes, bytes - at)});
        }
        const std::size_t before = leaves_.size();
        leaves_.resize(before + messages_.size());
        hash_messages(sha256_kernel(messages_.size()), messages_, leaves_[before].data());
    }

    void end_piece(std::size_t tree_width) {
        if (options_.sha1) {
            const std::byte* tail = tail_.data();
            result_.sha1.emplace_back();
            sha1_.finish(std::span(&tail, 1), tail_.size(), result_.sha1.back().data());
            sha1_.start(1);
        }
        if (options_.sha256) {
            result_.sha256.push_back(merkle_root(sha256_kernel(kMaxLanes), leaves_, tree_width, {}));
            leaves_.clear();
        }
        tail_.clear();
        in_piece_ = 0;
        ++piece_;
    }

    const HashOptions& options_;
    LaneHasher sha1_;
    std::size_t in_piece_ = 0;
    std::size_t piece_ = 0;
    std::vector<std::byte> tail_;  // less than 64 bytes, only ever at the end of the stream
    std::vector<Sha256Digest> leaves_;
    std::vector<Message> messages_;
    PieceHashes result_;
};

}  // namespace

StreamHashes hash_stream(const ByteStream& stream, const HashOptions& options) {
    constexpr std::size_t kBatchBytes = 256 * kBlockBytes;
    StreamHasher hasher(options);
    std::uint64_t size = 0;
    std::string filling;
    std::string full;
    std::future<void> hashing;
    const auto hash_batch = [&] {
        if (hashing.valid()) hashing.get();
        full.swap(filling);
        filling.clear();
        hashing = std::async(std::launch::async, [&] {
            hasher.add(reinterpret_cast<const std::byte*>(full.data()), full.size());
        });
    };
    stream([&](std::string_view bytes) {
        size += bytes.size();
        while (!bytes.empty()) {
            const std::string_view part = bytes.substr(0, kBatchBytes - filling.size());
            filling += part;
            bytes.remove_prefix(part.size());
            if (filling.size() == kBatchBytes) hash_batch();
        }
    });
    hash_batch();
    hashing.get();
    return {hasher.finish(), size};
}

void read_stream(int descriptor, const std::string& name, const ByteSink& sink,
                 const HashProgress& progress) {
    constexpr int kReportEvery = 100;  // milliseconds
    std::string buffer(256u << 10, '\0');
    for (std::uint64_t done = 0;;) {
        pollfd entry{descriptor, POLLIN, 0};
        const int ready = ::poll(&entry, 1, kReportEvery);
        if (progress && !progress(done))
            throw Error(ExitCode::kInterrupted, "hashing", "interrupted", "nothing was written");
        if (ready == 0 || (ready < 0 && errno == EINTR)) continue;
        const ssize_t n = ::read(descriptor, buffer.data(), buffer.size());
        if (n < 0 && errno == EINTR) continue;
        if (n < 0) throw file_error(name, errno);
        if (n == 0) return;
        sink({buffer.data(), static_cast<std::size_t>(n)});
        done += static_cast<std::uint64_t>(n);
    }
}

}  // namespace shoal::hashing
