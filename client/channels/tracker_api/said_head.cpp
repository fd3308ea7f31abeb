#include "client/channels/tracker_api/said_head.hpp"

#include "channel/bencode_reader.hpp"
#include "common/base/error.hpp"
#include "common/text/bencode_writer.hpp"

namespace shoal::client {
namespace {

/// Version 0.6.0 wrote it for a release that reached no tracker.
constexpr std::int64_t kUnsentFormat = 2;

}  // namespace

std::string write_said(const SaidHead& said) {
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    out.entry("head", channel::write_head(said.head));
    if (said.release) {
        out.entry("release", said.release->bytes);
        out.entry("signature", channel::write_signature(said.release->signature));
    }
    out.end();
    return bytes;
}

std::optional<SaidHead> read_said(std::string_view bytes, const channel::Root& root,
                                  std::string_view source) {
    channel::BencodeReader in(bytes, std::string(source));
    SaidHead said;
    std::string_view release;
    std::string_view signature;
    in.begin_dict();
    const std::int64_t format = in.refuse_newer_format(kUnsentFormat);
    said.head = channel::read_head(in.string_of("head", channel::kMaxHeadBytes), source);
    if (in.optional_key("release")) {
        release = in.string(channel::kMaxReleaseBytes);
        signature = in.string_of("signature", channel::kMostSignatureBytes);
    }
    if (format == kUnsentFormat) said.unsent_after = in.number_of("unsent_after");
    in.end();
    in.finish();
    if (!channel::head_problem(said.head, root).empty()) return std::nullopt;
    if (!release.empty()) said.release = channel::read_signed_release(release, signature, root, source);
    return said;
}

}  // namespace shoal::client
