#include "channel/change.hpp"

#include <algorithm>
#include <array>
#include <tuple>

#include "channel/bencode_reader.hpp"
#include "channel/channel_name.hpp"
#include "common/base/error.hpp"
#include "common/text/bencode_writer.hpp"

namespace shoal::channel {
namespace {

constexpr std::string_view kChangeType = "shoal.change";
constexpr std::int64_t kChangeFormat = 1;
constexpr std::size_t kMaxChangeBytes = 2048;
constexpr auto kActionNames = std::to_array<std::string_view>({"publish", "rollout", "rollback"});
constexpr auto kStateNames =
    std::to_array<std::string_view>({"in progress", "sent", "failed", "undone", "finished"});

void write_release_name(BencodeWriter& out, std::string_view key, const ReleaseName& name) {
    out.key(key);
    out.begin_dict();
    out.entry("digest", view(name.digest));
    out.entry("release", name.number);
    out.end();
}

ReleaseName read_release_name(BencodeReader& in) {
    ReleaseName name;
    in.begin_dict();
    name.digest = in.bytes_of<32>("digest");
    name.number = in.number_of("release");
    in.end();
    return name;
}

template <typename Enum>
Enum read_named(BencodeReader& in, std::string_view key, const auto& names) {
    const auto found = std::ranges::find(names, in.string_of(key, kMaxChangeBytes));
    if (found == names.end()) in.fail("an unknown action or state");
    return static_cast<Enum>(found - names.begin());
}

Change read_change_fields(std::string_view bytes, std::string_view channel) {
    BencodeReader in(bytes, "the change");
    Change change;
    in.begin_dict();
    change.action = read_named<Change::Action>(in, "action", kActionNames);
    if (in.string_of("channel", kMaxNameBytes) != channel) in.fail("it belongs to another channel");
    in.key("desired");
    change.desired = read_release_name(in);
    if (in.number_of("format") != kChangeFormat) in.fail("the format is newer than this program supports");
    if (in.optional_key("previous")) change.previous = read_release_name(in);
    change.reason = in.string_of("reason", kMaxReasonBytes);
    change.replaces = in.number_of("replaces");
    change.sequence = in.number_of("sequence");
    change.state = read_named<Change::State>(in, "state", kStateNames);
    if (in.string_of("type", kChangeType.size()) != kChangeType) in.fail("not a channel's change");
    change.user = in.string_of("user", kMaxUserBytes);
    in.end();
    in.finish();
    if (change.state == Change::State::kUndone && !change.previous) in.fail("it has no previous release");
    return change;
}

}  // namespace

bool Change::describes(const Head& head) const {
    return sequence <= head.sequence && assigned() == head.newest() &&
           (state != State::kFinished || !head.staged());
}

bool Change::is_later_than(const Change& other) const {
    return std::tie(sequence, state) > std::tie(other.sequence, other.state);
}

std::string_view name_of(Change::Action action) {
    return kActionNames.at(static_cast<std::size_t>(action));
}

std::string_view name_of(Change::State state) {
    return kStateNames.at(static_cast<std::size_t>(state));
}

std::string sign_change(const Change& change, std::string_view channel, const SecretKey& key) {
    std::string fields;
    BencodeWriter out(fields);
    out.begin_dict();
    out.entry("action", name_of(change.action));
    out.entry("channel", channel);
    write_release_name(out, "desired", change.desired);
    out.entry("format", kChangeFormat);
    if (change.previous) write_release_name(out, "previous", *change.previous);
    out.entry("reason", change.reason.substr(0, kMaxReasonBytes));
    out.entry("replaces", change.replaces);
    out.entry("sequence", change.sequence);
    out.entry("state", name_of(change.state));
    out.entry("type", kChangeType);
    out.entry("user", change.user.substr(0, kMaxUserBytes));
    out.end();

    std::string bytes;
    BencodeWriter container(bytes);
    container.begin_dict();
    container.entry("change", fields);
    container.entry("key", view(key.public_key().key));
    container.entry("signature", view(ed25519_sign(fields, key.seed())));
    container.end();
    return bytes;
}

std::optional<Change> read_change(std::string_view bytes, const Root& root) {
    if (bytes.empty()) return std::nullopt;
    try {
        BencodeReader in(bytes, "the change");
        in.begin_dict();
        const std::string_view fields = in.string_of("change", kMaxChangeBytes);
        const Ed25519Public key = in.bytes_of<32>("key");
        const Signature signature = in.bytes_of<64>("signature");
        in.end();
        in.finish();
        if (!holds_key(root.head_keys, key) || !ed25519_verify(fields, signature, key)) return std::nullopt;
        return read_change_fields(fields, root.name);
    } catch (const Error&) {
        return std::nullopt;
    }
}

}  // namespace shoal::channel
