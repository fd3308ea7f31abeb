#include "channel/release_item.hpp"

#include "channel/bencode_reader.hpp"
#include "channel/head.hpp"
#include "common/text/bencode_writer.hpp"

namespace shoal::channel {
namespace {

constexpr std::int64_t kOnly = 1;  // a release never changes

}  // namespace

std::optional<std::string> write_release_item(const SignedRelease& release, const SecretKey* key) {
    std::string value;
    BencodeWriter out(value);
    out.begin_dict();
    out.entry("release", release.bytes);
    out.entry("signature", write_signature(release.signature));
    out.end();
    if (value.size() > kMaxItemValue) return std::nullopt;
    const Sha256 digest = sha256(release.bytes);
    if (key == nullptr) return write_item({}, view(digest), kOnly, value, {});
    const Signature signature = ed25519_sign(signed_message(view(digest), kOnly, value), key->seed());
    return write_item(key->public_key().key, view(digest), kOnly, value, signature);
}

SignedRelease read_release_item(std::string_view bytes, const Root& root, std::string_view source) {
    BencodeReader in(bytes, std::string(source));
    in.begin_dict();
    in.bytes_of<32>("k");
    const Sha256 digest = in.bytes_of<32>("salt");
    in.number_of("seq");
    in.bytes_of<64>("sig");
    in.key("v");
    in.begin_dict();
    const std::string_view release = in.string_of("release", kMaxReleaseBytes);
    const std::string_view signature = in.string_of("signature", kMostSignatureBytes);
    in.end();
    in.end();
    in.finish();
    if (sha256(release) != digest) in.fail("the release does not match its digest");
    return read_signed_release(release, signature, root, source);
}

}  // namespace shoal::channel
