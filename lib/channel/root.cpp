#include "channel/root.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>

#include "channel/bencode_reader.hpp"
#include "channel/channel_name.hpp"
#include "common/base/digest.hpp"
#include "common/base/error.hpp"
#include "common/text/bencode_writer.hpp"

namespace shoal::channel {
namespace {

constexpr std::string_view kRootType = "shoal.root";
constexpr std::int64_t kRootFormat = 1;
constexpr std::int64_t kFormatWithHosts = 2;
constexpr std::size_t kMostKeys = 16;
constexpr std::size_t kMostTrackers = 16;
constexpr std::size_t kMostUrl = 1024;
constexpr std::size_t kMostSignatures = 32;
constexpr std::int64_t kMostKept = 1000;
constexpr std::string_view kHowToSign = "add a signature with 'shoal channel sign FILE --root KEY.key'";

bool by_key(const PublicKey& a, const PublicKey& b) {
    return a.key < b.key;
}

bool each_once(const std::vector<PublicKey>& keys) {
    std::set<KeyId> ids;
    for (const PublicKey& key : keys) ids.insert(key.id);
    return ids.size() == keys.size() &&
           std::adjacent_find(keys.begin(), keys.end(), [](const PublicKey& a, const PublicKey& b) {
               return !(a.key < b.key);
           }) == keys.end();
}

/// Empty where there is nothing wrong.
std::string problem_of(const Root& root) {
    if (const std::string problem = name_problem(root.name); !problem.empty()) return "the name " + problem;
    for (const auto* const keys : {&root.root_keys, &root.publish_keys, &root.head_keys}) {
        if (keys->empty() || keys->size() > kMostKeys)
            return fmt::format("each role needs 1 to {} keys", kMostKeys);
        if (!each_once(*keys)) return "a key is listed twice for the same role";
    }
    if (root.threshold < 1 || root.threshold > static_cast<std::int64_t>(root.root_keys.size()))
        return fmt::format("the threshold is {}, but must be between 1 and the number of root keys ({})",
                           root.threshold, root.root_keys.size());
    if (root.version < 1) return "the version is less than 1";
    if (root.keep < 2 || root.keep > kMostKept)
        return fmt::format("'keep' must be between 2 (the current and the previous release) and {}",
                           kMostKept);
    if (root.lifetime < 1) return "the validity period of heads must be at least 1 second";
    if (root.trackers.empty() || root.trackers.size() > kMostTrackers)
        return fmt::format("a channel needs 1 to {} trackers", kMostTrackers);
    for (const std::string& url : root.trackers) {
        if (url.size() > kMostUrl || (!url.starts_with("http://") && !url.starts_with("https://")))
            return "a tracker URL is too long or does not begin with http:// or https://";
        if (std::any_of(url.begin(), url.end(), [](char c) { return c <= ' ' || c > '~'; }))
            return "a tracker URL contains a space or another character that must be escaped";
    }
    return host_rules_problem(root.hosts);
}

void write_keys(BencodeWriter& out, std::string_view name, const std::vector<PublicKey>& keys) {
    out.key(name);
    out.begin_list();
    for (const PublicKey& key : keys) out.string(fmt::format("{}{}", view(key.id), view(key.key)));
    out.end();
}

void write_host_rules(BencodeWriter& out, const std::vector<HostRule>& rules) {
    out.key("hosts");
    out.begin_list();
    for (const HostRule& rule : rules) {
        out.begin_list();
        out.string(rule.label);
        for (const std::string& glob : rule.files) out.string(glob);
        out.end();
    }
    out.end();
}

std::vector<HostRule> read_host_rules(BencodeReader& in) {
    std::vector<HostRule> rules;
    in.key("hosts");
    in.begin_list();
    do {
        in.begin_list();
        HostRule& rule = rules.emplace_back();
        rule.label = in.string(kMaxGlobBytes);
        while (!in.at_end()) rule.files.emplace_back(in.string(kMaxGlobBytes));
        in.end();
    } while (!in.at_end());
    in.end();
    return rules;
}

std::string write_root(const Root& root) {
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    out.entry("expires", root.expires);
    out.entry("format", root.hosts.empty() ? kRootFormat : kFormatWithHosts);
    write_keys(out, "head", root.head_keys);
    if (!root.hosts.empty()) write_host_rules(out, root.hosts);
    out.entry("keep", root.keep);
    out.entry("lifetime", root.lifetime);
    out.entry("name", root.name);
    write_keys(out, "publish", root.publish_keys);
    write_keys(out, "root", root.root_keys);
    out.entry("threshold", root.threshold);
    out.list_entry("trackers", root.trackers);
    out.entry("type", kRootType);
    out.entry("version", root.version);
    out.end();
    return bytes;
}

std::vector<PublicKey> read_keys(BencodeReader& in, std::string_view name) {
    std::vector<PublicKey> keys;
    in.key(name);
    in.begin_list();
    while (!in.at_end()) {
        const auto bytes = in.fixed<8 + 32>();
        if (keys.size() == kMostKeys) in.fail("the root has too many keys");
        PublicKey& key = keys.emplace_back();
        std::copy_n(bytes.begin(), key.id.size(), key.id.begin());
        std::copy_n(bytes.begin() + key.id.size(), key.key.size(), key.key.begin());
    }
    in.end();
    return keys;
}

Root read_root(std::string_view bytes, std::string_view source) {
    BencodeReader in(bytes, std::string(source));
    Root root;
    in.begin_dict();
    root.expires = in.number_of("expires");
    const std::int64_t format = in.number_of("format");
    if (format != kRootFormat && format != kFormatWithHosts)
        in.fail("the format is newer than this program supports");
    root.head_keys = read_keys(in, "head");
    if (format == kFormatWithHosts) root.hosts = read_host_rules(in);
    root.keep = in.number_of("keep");
    root.lifetime = in.number_of("lifetime");
    root.name = in.string_of("name", kMaxNameBytes);
    root.publish_keys = read_keys(in, "publish");
    root.root_keys = read_keys(in, "root");
    root.threshold = in.number_of("threshold");
    in.key("trackers");
    in.begin_list();
    while (!in.at_end()) {
        if (root.trackers.size() == kMostTrackers) in.fail("the root has too many trackers");
        root.trackers.emplace_back(in.string(kMostUrl));
    }
    in.end();
    if (in.string_of("type", kRootType.size()) != kRootType) in.fail("not a channel root");
    root.version = in.number_of("version");
    in.end();
    in.finish();
    if (const std::string problem = problem_of(root); !problem.empty()) in.fail(problem);
    return root;
}

std::string name_of(const Root& root) {
    return fmt::format("root {} of '{}'", root.version, root.name);
}

void require_signers(const SignedRoot& root, const Root& by, std::string_view source,
                     std::string_view whose) {
    const std::size_t signers = signers_of(root, by.root_keys).size();
    if (static_cast<std::int64_t>(signers) >= by.threshold) return;
    const bool unchanged = signers == root.signatures.size();
    throw Error(ExitCode::kRefused, source,
                fmt::format("signed by {} of {} root keys, but needs {}", signers, whose, by.threshold),
                unchanged ? kHowToSign : "get a new copy of the .channel file from its author");
}

}  // namespace

std::string access_key_of(const FileSignature& signature) {
    constexpr std::size_t kDigits = 32;
    return sha256_hex(fmt::format("shoal channel key 1{}", view(signature.signature))).substr(0, kDigits);
}

SignedRoot sign_root(Root root, const std::vector<SecretKey>& keys) {
    for (auto* const role : {&root.root_keys, &root.publish_keys, &root.head_keys})
        std::sort(role->begin(), role->end(), by_key);
    if (const std::string problem = problem_of(root); !problem.empty())
        throw Error(ExitCode::kUsage, fmt::format("channel '{}'", root.name), problem,
                    "correct the value and try again");
    SignedRoot out;
    out.bytes = write_root(root);
    if (out.bytes.size() > kMaxRootBytes)
        throw Error(ExitCode::kUsage, fmt::format("channel '{}'", root.name),
                    fmt::format("its root would exceed {} bytes", kMaxRootBytes), "use fewer patterns");
    out.root = std::move(root);
    out.root.access_key.clear();
    for (const SecretKey& key : keys) add_signature(out, key);
    return out;
}

void add_signature(SignedRoot& root, const SecretKey& key) {
    const std::string comment = fmt::format("shoal root {} {}", root.root.name, root.root.version);
    root.signatures.push_back(sign_file(root.bytes, comment, key));
    root.root.access_key = access_key_of(root.signatures.front());
}

std::vector<PublicKey> signers_of(const SignedRoot& root, const std::vector<PublicKey>& keys) {
    std::vector<PublicKey> signers;
    std::copy_if(keys.begin(), keys.end(), std::back_inserter(signers), [&root](const PublicKey& key) {
        return std::any_of(
            root.signatures.begin(), root.signatures.end(),
            [&](const FileSignature& signature) { return verifies(root.bytes, signature, key); });
    });
    return signers;
}

std::string write_signed_root(const SignedRoot& root) {
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    out.entry("root", root.bytes);
    out.key("signatures");
    out.begin_list();
    for (const FileSignature& signature : root.signatures) out.string(write_signature(signature));
    out.end();
    out.end();
    return bytes;
}

SignedRoot read_unfinished_root(std::string_view bytes, std::string_view source) {
    BencodeReader in(bytes, std::string(source));
    SignedRoot out;
    in.begin_dict();
    if (in.optional_key(kFormerRoot))
        throw Error(ExitCode::kRefused, source, "the root does not have all required signatures", kHowToSign);
    out.bytes = in.string_of("root", kMaxRootBytes);
    in.key("signatures");
    in.begin_list();
    while (!in.at_end()) {
        if (out.signatures.size() == kMostSignatures) in.fail("the root has too many signatures");
        const std::string_view text = in.string(kMostSignatureBytes);
        out.signatures.push_back(read_signature(text, source));
        if (write_signature(out.signatures.back()) != text) in.fail("a signature is not in canonical form");
    }
    in.end();
    in.end();
    in.finish();
    out.root = read_root(out.bytes, source);
    if (!out.signatures.empty()) out.root.access_key = access_key_of(out.signatures.front());
    return out;
}

SignedRoot read_signed_root(std::string_view bytes, std::string_view source) {
    SignedRoot out = read_unfinished_root(bytes, source);
    require_signers(out, out.root, source, "its own");
    return out;
}

void check_order(const Root& root, const Root& next) {
    if (next.name != root.name)
        throw Error(ExitCode::kRefused, name_of(next),
                    fmt::format("expected a root of channel '{}'", root.name), "check the channel name");
    if (next.version != root.version + 1)
        throw Error(
            ExitCode::kRefused, name_of(next),
            fmt::format("the current root is {}, so the next one must be {}", root.version, root.version + 1),
            "register the roots in order");
}

void check_successor(const SignedRoot& root, const SignedRoot& next) {
    check_order(root.root, next.root);
    require_signers(next, root.root, name_of(next.root), "the old root's");
}

bool holds_key(const std::vector<PublicKey>& keys, const Ed25519Public& key) {
    return std::any_of(keys.begin(), keys.end(), [&](const PublicKey& one) { return one.key == key; });
}

}  // namespace shoal::channel
