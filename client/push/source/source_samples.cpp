#include "client/push/source/source_samples.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/send/read_ahead.hpp"
#include "hashing/chunks/sample.hpp"
#include "manifest/draft.hpp"

namespace shoal::client::push {
namespace {

/// Returns the bytes of those pieces, without padding.
std::vector<chunks::ByteRange> ranges_of(const hashing::Content& content, std::uint64_t piece_size,
                                         const std::vector<std::uint32_t>& edges) {
    std::vector<chunks::ByteRange> ranges;
    std::uint64_t at = 0;
    for (std::size_t edge = 0; edge + 1 < edges.size(); edge += 2) {
        const std::uint64_t end = std::min(edges[edge + 1] * piece_size, content.size());
        for (at = std::max(at, edges[edge] * piece_size); at < end;) {
            const std::size_t file = content.file_at(at);
            const std::uint64_t size = std::min(end, content.offset(file + 1)) - at;
            if (!content.files()[file].pad) ranges.push_back({at, size});
            at += size;
        }
    }
    return ranges;
}

}  // namespace

void SourceSamples::use(const Seed& seed) {
    const bool arrives = seed.reader && seed.reader->is_following();
    source_ = std::make_shared<Source>(Source{seed.manifest, seed.content, arrives ? seed.reader : nullptr});
}

void SourceSamples::prepare_for_update(const Seed& draft) {
    if (source_->download) return;
    // Such hosts hold the pieces whose hashes are cached.
    const std::string_view known = draft.known_hashes;
    std::vector<bool> held(manifest::v1_hashes_of(draft.manifest).size() / sizeof(hashing::Sha1Digest));
    for (std::size_t piece = 0; piece < held.size(); ++piece)
        held[piece] = !known.empty() && !manifest::is_placeholder(known, piece);
    message(sample_of_missing(held));
}

const SharedBytes& SourceSamples::message(const NeedsSample& request) {
    SharedBytes& message = messages_[request.edges];
    if (message || task_) return message;
    awaited_ = &message;
    task_.emplace().start([source = source_, edges = request.edges] { return sample(*source, edges); },
                          wake_);
    return message;
}

void SourceSamples::step() {
    std::optional<SharedBytes> message = task_ ? task_->take() : std::nullopt;
    if (!message) return;
    *awaited_ = std::move(*message);
    task_.reset();
}

SharedBytes SourceSamples::sample(const Source& source, const std::vector<std::uint32_t>& edges) {
    const manifest::Manifest parsed = manifest::parse_manifest(source.manifest, source.root.string());
    const hashing::Content content = content_of(parsed, source.root);
    std::function<void(chunks::ByteRange)> arrival;
    if (source.download)
        arrival = [&](chunks::ByteRange part) {
            source.download->await_arrival(part.offset, part.offset + part.size);
        };
    return shared_bytes(
        encode_request(chunks::take_sample(content, ranges_of(content, parsed.piece_size, edges), arrival)));
}

}  // namespace shoal::client::push
