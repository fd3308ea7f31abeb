#include "channel/head.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "channel/bencode_reader.hpp"
#include "channel/channel_name.hpp"
#include "common/base/error.hpp"
#include "common/text/bencode_writer.hpp"
#include "common/text/hex.hpp"
#include "common/text/text.hpp"

namespace shoal::channel {
namespace {

constexpr std::string_view kHeadType = "shoal.head";
constexpr std::int64_t kHeadFormat = 2;
constexpr std::string_view kAttemptLabel = "shoal.retry.";

std::string problem_of(const Wave& wave) {
    if (wave.share < 0 || wave.share > kBuckets) return "the wave's percentage is out of range";
    if (wave.labels.size() > kMostLabels) return fmt::format("the wave has more than {} labels", kMostLabels);
    for (std::size_t i = 0; i < wave.labels.size(); ++i) {
        if (const std::string problem = label_problem(wave.labels[i]); !problem.empty())
            return "a label of the wave " + problem;
        if (i > 0 && !(wave.labels[i - 1] < wave.labels[i])) return "the wave's labels are not sorted";
    }
    if (wave.others && wave.others->number < 1) return "the wave has no release for the hosts outside it";
    return {};
}

std::string problem_of(const Head& head) {
    if (const std::string problem = name_problem(head.channel); !problem.empty())
        return "the channel name " + problem;
    if (head.sequence < 1) return "the sequence number is less than 1";
    if (head.release < 1) return "the release number is less than 1";
    return head.wave ? problem_of(*head.wave) : std::string();
}

/// Format 1 has it as a label.
void take_attempt_from_labels(Wave& wave) {
    const auto label = std::ranges::find_if(
        wave.labels, [](const std::string& one) { return one.starts_with(kAttemptLabel); });
    if (label == wave.labels.end()) return;
    wave.attempt = parse_number<std::int64_t>(label->substr(kAttemptLabel.size())).value_or(0);
    if (wave.attempt > 0) wave.labels.erase(label);
}

void write_wave(BencodeWriter& out, const Wave& wave) {
    out.key("wave");
    out.begin_dict();
    if (wave.attempt > 0) out.entry("attempt", wave.attempt);
    if (wave.others) out.entry("digest", view(wave.others->digest));
    out.list_entry("labels", wave.labels);
    if (wave.others) out.entry("release", wave.others->number);
    out.entry("share", wave.share);
    out.end();
}

/// "v" of BEP 44.
std::string value_of(const Head& head) {
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    out.entry("digest", view(head.digest));
    out.entry("expires", head.expires);
    out.entry("format", kHeadFormat);
    if (head.info_hash) out.entry("ih", view(*head.info_hash));
    out.entry("release", head.release);
    out.entry("type", kHeadType);
    if (head.wave) write_wave(out, *head.wave);
    out.end();
    return bytes;
}

Wave read_wave(BencodeReader& in) {
    Wave wave;
    in.begin_dict();
    if (in.optional_key("attempt")) wave.attempt = in.number();
    if (in.optional_key("digest")) wave.others.emplace().digest = in.fixed<32>();
    in.key("labels");
    in.begin_list();
    while (!in.at_end()) {
        if (wave.labels.size() == kMostLabels) in.fail("the wave has too many labels");
        wave.labels.emplace_back(in.string(kMaxLabelBytes));
    }
    in.end();
    if (wave.others) wave.others->number = in.number_of("release");
    wave.share = in.number_of("share");
    in.end();
    return wave;
}

}  // namespace

std::string signed_message(std::string_view salt, std::int64_t sequence, std::string_view value) {
    std::string bytes;
    BencodeWriter out(bytes);
    out.entry("salt", salt);
    out.entry("seq", sequence);
    out.key("v");
    out.raw(value);
    return bytes;
}

std::string write_item(const Ed25519Public& key, std::string_view salt, std::int64_t sequence,
                       std::string_view value, const Signature& signature) {
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    out.entry("k", view(key));
    out.entry("salt", salt);
    out.entry("seq", sequence);
    out.entry("sig", view(signature));
    out.key("v");
    out.raw(value);
    out.end();
    return bytes;
}

SignedHead sign_head(const Head& head, const SecretKey& key) {
    if (const std::string problem = problem_of(head); !problem.empty())
        throw Error(ExitCode::kUsage, fmt::format("head {} of '{}'", head.sequence, head.channel), problem,
                    "correct the value and try again");
    const std::string value = value_of(head);
    return {head, key.public_key().key,
            ed25519_sign(signed_message(head.channel, head.sequence, value), key.seed()), value};
}

std::string write_head(const SignedHead& head) {
    return write_item(head.key, head.head.channel, head.head.sequence, head.value, head.signature);
}

bool claims_to_be_head(std::string_view item) {
    return item.find(fmt::format("4:type{}:{}", kHeadType.size(), kHeadType)) != std::string_view::npos;
}

SignedHead read_head(std::string_view bytes, std::string_view source) {
    BencodeReader in(bytes, std::string(source));
    SignedHead out;
    if (bytes.size() >= kMaxHeadBytes) in.fail("the data is too large for a channel head");
    in.begin_dict();
    out.key = in.bytes_of<32>("k");
    out.head.channel = in.string_of("salt", kMaxNameBytes);
    out.head.sequence = in.number_of("seq");
    out.signature = in.bytes_of<64>("sig");
    in.key("v");
    const std::size_t start = in.position();
    in.begin_dict();
    out.head.digest = in.bytes_of<32>("digest");
    out.head.expires = in.number_of("expires");
    // An older program must not act on a head of which it knows only a part.
    const std::int64_t format = in.number_of("format");
    if (format != 1 && format != kHeadFormat) in.fail("the format is newer than this program supports");
    if (in.optional_key("ih")) out.head.info_hash = in.fixed<20>();
    out.head.release = in.number_of("release");
    if (in.string_of("type", kHeadType.size()) != kHeadType) in.fail("not a channel head");
    if (in.optional_key("wave")) out.head.wave = read_wave(in);
    in.end();
    out.value = in.since(start);
    in.end();
    in.finish();
    if (const std::string problem = problem_of(out.head); !problem.empty()) in.fail(problem);
    if (out.head.wave && format == 1) take_attempt_from_labels(*out.head.wave);
    return out;
}

std::string magnet_of(const Ed25519Public& key, std::string_view channel) {
    return fmt::format("magnet:?xs=urn:btpk:{}&s={}", hex(view(key)), hex(channel));
}

std::string head_problem(const SignedHead& head, const Root& root) {
    if (head.head.channel != root.name)
        return fmt::format("the head belongs to channel '{}', not to '{}'", head.head.channel, root.name);
    if (!holds_key(root.head_keys, head.key))
        return fmt::format("key {} is not authorized to sign heads of '{}'", hex(view(head.key)), root.name);
    const std::string message = signed_message(head.head.channel, head.head.sequence, head.value);
    if (!ed25519_verify(message, head.signature, head.key)) return "the head's signature is invalid";
    return {};
}

}  // namespace shoal::channel
