#include "client/mirror/s3/object_response.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/digest.hpp"

namespace shoal::mirror {
namespace {

/// Each segment needs connections of its own, which must cost little beside its transfer.
constexpr std::uint64_t kSegmentBytes = 256 << 20;

}  // namespace

RemoteBlob StoredObject::segment_at(std::uint64_t offset) const {
    offset -= offset % kSegmentBytes;
    const std::string name =
        sha256_hex(fmt::format("{} {} {} {}", offset, version.length, version.etag, identity));
    return {.id = {std::string(kSegmentPrefix) + name, std::min(kSegmentBytes, version.length - offset)},
            .source = file.label,
            .file = file,
            .repository = "s3",
            .object = version,
            .offset = offset};
}

ObjectResponse::Segment ObjectResponse::open_segment(const StoredObject& object, std::uint64_t offset,
                                                     const Open& open) const {
    Segment segment{object.segment_at(offset)};
    const RemoteBlob& remote = segment.remote;
    segment.end = std::min(range_.end, remote.offset + remote.id.size);
    segment.handle = open(remote);
    const auto piece_at = [&](std::uint64_t at) {
        return static_cast<std::uint32_t>((at - remote.offset) / remote.id.piece_size());
    };
    if (segment.handle.file)
        segment.request = segment.handle.file->request(piece_at(offset), piece_at(segment.end - 1) + 1);
    return segment;
}

void ObjectResponse::send(const StoredObject& object, const Open& open) {
    for (std::optional<Segment> next; position_ < range_.end;) {
        const Segment segment =
            next ? *std::exchange(next, std::nullopt) : open_segment(object, position_, open);
        while (position_ < segment.end && send_piece(segment))
            if (!next && segment.end < range_.end && segment.end - position_ < kSegmentBytes / 4)
                next.emplace(open_segment(object, segment.end, open));
        const RemoteBlob& remote = segment.remote;
        remote.download(position_ - remote.offset, segment.end - remote.offset, counters_,
                        std::bind_front(&ObjectResponse::send_bytes, this), client_.stopped());
    }
}

bool ObjectResponse::send_piece(const Segment& segment) {
    const BlobHandle& handle = segment.handle;
    if (!handle.file) return false;
    const BlobId& id = segment.remote.id;
    const std::uint64_t begin = position_ - segment.remote.offset;
    const auto piece = static_cast<std::uint32_t>(begin / id.piece_size());
    // A complete segment has no piece to wait for.
    const std::uint64_t step = handle.check ? begin + kSegmentBytes / 16 : id.offset_of(piece + 1);
    const std::uint64_t end = std::min(step, segment.end - segment.remote.offset);
    std::optional<bool> has_arrived;
    while (!(has_arrived =
                 handle.file->await_piece(piece, std::chrono::steady_clock::now() + std::chrono::seconds(1))))
        if (client_.is_disconnected()) throw Disconnected();
    if (!*has_arrived) return false;

    return handle.read(begin, end, counters_, std::bind_front(&ObjectResponse::send_bytes, this)) == end;
}

void ObjectResponse::send_bytes(std::string_view bytes) {
    client_.send(bytes);
    position_ += bytes.size();
}

}  // namespace shoal::mirror
