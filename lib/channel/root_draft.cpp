#include "channel/root_draft.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "channel/bencode_reader.hpp"
#include "common/base/error.hpp"
#include "common/text/bencode_writer.hpp"

namespace shoal::channel {
namespace {

constexpr std::string_view kNext = "next";

RootDraft::Signers signers_by(const SignedRoot& root, const Root& by) {
    const std::vector<PublicKey> signers = signers_of(root, by.root_keys);
    RootDraft::Signers out{by.version, static_cast<std::int64_t>(signers.size()), by.threshold, {}};
    for (const PublicKey& key : by.root_keys)
        if (!std::ranges::contains(signers, key)) out.others.push_back(key);
    return out;
}

}  // namespace

RootDraft::RootDraft(Root root, std::optional<SignedRoot> former)
    : root_(sign_root(std::move(root), {})), former_(std::move(former)) {
    if (former_) check_order(former_->root, root_.root);
}

RootDraft::RootDraft(std::string_view bytes, std::string_view source) {
    BencodeReader in(bytes, std::string(source));
    in.begin_dict();
    if (in.optional_key(kFormerRoot)) {
        former_ = read_signed_root(in.string(kMaxChannelFileBytes), source);
        root_ = read_unfinished_root(in.string_of(kNext, kMaxChannelFileBytes), source);
        in.end();
        in.finish();
        check_order(former_->root, root_.root);
    } else {
        root_ = read_unfinished_root(bytes, source);
    }
    std::vector<PublicKey> keys = root_.root.root_keys;
    if (former_) keys.insert(keys.end(), former_->root.root_keys.begin(), former_->root.root_keys.end());
    for (const FileSignature& signature : root_.signatures) {
        const auto key = std::find_if(keys.begin(), keys.end(),
                                      [&](const PublicKey& one) { return one.id == signature.id; });
        // A finished file has signatures by keys of the root before, which is not at hand any more.
        const bool good = key == keys.end() ? !former_ : verifies(root_.bytes, signature, *key);
        if (!good)
            throw Error(
                ExitCode::kRefused, source,
                fmt::format("the signature of key {} does not match this root", key_name(signature.id)),
                "get a new copy of the .channel file from its author");
    }
}

std::string RootDraft::write() const {
    std::string next = write_signed_root(root_);
    if (!former_ || complete()) return next;
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    out.entry(kFormerRoot, write_signed_root(*former_));
    out.entry(kNext, next);
    out.end();
    return bytes;
}

void RootDraft::check_signer(const PublicKey& key) const {
    if (holds_key(root_.root.root_keys, key.key)) return;
    if (former_ && holds_key(former_->root.root_keys, key.key)) return;
    throw Error(ExitCode::kRefused, fmt::format("key {}", key_name(key.id)),
                fmt::format("not a root key of '{}'", root_.root.name),
                "list the root keys with 'shoal channel show'");
}

void RootDraft::sign(const SecretKey& key) {
    check_signer(key.public_key());
    if (signers_of(root_, {key.public_key()}).empty()) add_signature(root_, key);
}

std::vector<RootDraft::Signers> RootDraft::signers() const {
    std::vector<Signers> all{signers_by(root_, root_.root)};
    if (former_) all.push_back(signers_by(root_, former_->root));
    return all;
}

bool RootDraft::complete() const {
    const std::vector<Signers> all = signers();
    return std::all_of(all.begin(), all.end(),
                       [](const Signers& signers) { return signers.there >= signers.needed; });
}

}  // namespace shoal::channel
