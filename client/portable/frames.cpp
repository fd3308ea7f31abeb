#include "client/portable/frames.hpp"

#include "common/net/big_endian.hpp"

namespace shoal::client {
namespace {

constexpr char kFrameStart = 1;
constexpr std::size_t kFrameHeaderBytes = 2 + 2 * kFrameNumberBytes;

}  // namespace

std::string encode_frame(const Frame& frame) {
    std::string encoded{kFrameStart, static_cast<char>(frame.kind)};
    encoded.reserve(kFrameHeaderBytes + frame.bytes.size() + 1);
    append_big_endian<std::uint64_t>(encoded, frame.number);
    append_big_endian<std::uint64_t>(encoded, frame.bytes.size());
    encoded += frame.bytes;
    encoded += '\n';
    return encoded;
}

std::vector<Frame> FrameReader::add(std::string_view bytes) {
    unread_ += bytes;
    std::vector<Frame> frames;
    std::string_view rest = unread_;
    for (;;) {
        const std::string_view text = rest.substr(0, rest.find(kFrameStart));
        if (!text.empty()) frames.push_back({Frame::Kind::kText, 0, std::string(text)});
        rest.remove_prefix(text.size());
        if (rest.size() < kFrameHeaderBytes) break;
        const std::uint64_t size = read_big_endian<std::uint64_t>(rest.substr(2 + kFrameNumberBytes));
        if (rest.size() - kFrameHeaderBytes <= size) break;
        frames.push_back({static_cast<Frame::Kind>(rest[1]), read_big_endian<std::uint64_t>(rest.substr(2)),
                          std::string(rest.substr(kFrameHeaderBytes, size))});
        rest.remove_prefix(kFrameHeaderBytes + size + 1);
    }
    unread_.erase(0, unread_.size() - rest.size());
    return frames;
}

}  // namespace shoal::client
