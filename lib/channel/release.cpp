#include "channel/release.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "channel/bencode_reader.hpp"
#include "channel/channel_name.hpp"
#include "common/base/error.hpp"
#include "common/text/bencode_writer.hpp"
#include "common/text/printable.hpp"

namespace shoal::channel {
namespace {

constexpr std::string_view kReleaseType = "shoal.release";
constexpr std::int64_t kReleaseFormat = 1;

std::string problem_of(const Release& release) {
    if (const std::string problem = name_problem(release.channel); !problem.empty())
        return "the channel name " + problem;
    if (release.number < 1) return "the release number is less than 1";
    if (release.number == 1 && release.previous) return "the first release cannot have a previous release";
    if (!release.info_hash_v1 && !release.info_hash_v2) return "the release has no info-hash";
    if (release.size < 1) return "the release is empty";
    if (release.note.size() > kMaxNoteBytes)
        return fmt::format("the note is longer than {} bytes", kMaxNoteBytes);
    if (printable(release.note) != release.note) return "the note must be a single line of printable text";
    return {};
}

}  // namespace

std::string write_release(const Release& release) {
    if (const std::string problem = problem_of(release); !problem.empty())
        throw Error(ExitCode::kUsage, fmt::format("release {}", release.number), problem,
                    "correct the value and try again");
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    out.entry("channel", release.channel);
    if (release.chunk_index) out.entry("chunk index", view(*release.chunk_index));
    out.entry("format", kReleaseFormat);
    if (release.info_hash_v1) out.entry("info hash", view(*release.info_hash_v1));
    if (release.info_hash_v2) out.entry("info hash v2", view(*release.info_hash_v2));
    if (!release.note.empty()) out.entry("note", release.note);
    out.entry("number", release.number);
    if (release.previous) out.entry("previous", view(*release.previous));
    out.entry("size", release.size);
    out.entry("type", kReleaseType);
    out.end();
    return bytes;
}

Release read_release(std::string_view bytes, std::string_view source) {
    BencodeReader in(bytes, std::string(source));
    Release out;
    if (bytes.size() > kMaxReleaseBytes) in.fail("the data is too large for a release");
    in.begin_dict();
    out.channel = in.string_of("channel", kMaxNameBytes);
    if (in.optional_key("chunk index")) out.chunk_index = in.fixed<32>();
    if (in.number_of("format") != kReleaseFormat) in.fail("the format is newer than this program supports");
    if (in.optional_key("info hash")) out.info_hash_v1 = in.fixed<20>();
    if (in.optional_key("info hash v2")) out.info_hash_v2 = in.fixed<32>();
    if (in.optional_key("note")) {
        out.note = in.string(kMaxNoteBytes);
        if (out.note.empty()) in.fail("an empty note must be omitted");
    }
    out.number = in.number_of("number");
    if (in.optional_key("previous")) out.previous = in.fixed<32>();
    out.size = in.number_of("size");
    if (in.string_of("type", kReleaseType.size()) != kReleaseType) in.fail("not a release");
    in.end();
    in.finish();
    if (const std::string problem = problem_of(out); !problem.empty()) in.fail(problem);
    return out;
}

SignedRelease sign_release(const Release& release, const SecretKey& key) {
    SignedRelease out{release, write_release(release), {}};
    const std::string comment = fmt::format("shoal release {} {}", release.channel, release.number);
    out.signature = sign_file(out.bytes, comment, key);
    return out;
}

SignedRelease read_signed_release(std::string_view bytes, std::string_view signature, const Root& root,
                                  std::string_view source) {
    SignedRelease out{read_release(bytes, source), std::string(bytes), read_signature(signature, source)};
    if (out.release.channel != root.name)
        throw Error(
            ExitCode::kRefused, source,
            fmt::format("the release belongs to channel '{}', not to '{}'", out.release.channel, root.name),
            "publish it to the channel that it was created for");
    const bool ours = std::any_of(root.publish_keys.begin(), root.publish_keys.end(),
                                  [&](const PublicKey& key) { return verifies(bytes, out.signature, key); });
    if (!ours)
        throw Error(ExitCode::kRefused, source,
                    fmt::format("not signed by a publisher key of '{}' (the signature is from key {})",
                                root.name, key_name(out.signature.id)),
                    "sign it with a publisher key that is listed in the channel's root");
    return out;
}

}  // namespace shoal::channel
