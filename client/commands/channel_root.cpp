#include "client/commands/channel_root.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <nlohmann/json.hpp>
#include <string_view>
#include <utility>

#include "channel/channel_name.hpp"
#include "channel/head.hpp"
#include "channel/root_draft.hpp"
#include "client/commands/channel_file.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/units.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

using channel::PublicKey;
using channel::Root;
using channel::RootDraft;
using std::chrono::seconds;

std::vector<std::string> names_of(const std::vector<PublicKey>& keys) {
    std::vector<std::string> names;
    for (const PublicKey& key : keys) names.push_back(channel::key_name(key.id));
    return names;
}

/// One for each key that signs heads.
std::vector<std::string> magnets_of(const Root& root) {
    std::vector<std::string> magnets;
    for (const PublicKey& key : root.head_keys) magnets.push_back(channel::magnet_of(key.key, root.name));
    return magnets;
}

void print_json(const RootDraft& draft, const fs::path& file) {
    const Root& root = draft.root();
    nlohmann::ordered_json out{{"name", root.name},
                               {"version", root.version},
                               {"file", file.string()},
                               {"root_keys", names_of(root.root_keys)},
                               {"threshold", root.threshold},
                               {"publishers", names_of(root.publish_keys)},
                               {"head_keys", names_of(root.head_keys)},
                               {"trackers", root.trackers},
                               {"magnets", magnets_of(root)},
                               {"keep", root.keep},
                               {"head_lifetime", root.lifetime},
                               {"expires", root.expires},
                               {"complete", draft.complete()},
                               {"signatures", nlohmann::json::array()}};
    for (const RootDraft::Signers& signers : draft.signers())
        out["signatures"].push_back({{"root", signers.version},
                                     {"there", signers.there},
                                     {"needed", signers.needed},
                                     {"others", names_of(signers.others)}});
    fmt::print("{}\n", out.dump(2));
}

/// Who may do what, by keys: those with both roles are publishers.
void print_roles(const Root& root) {
    const auto print_keys = [](const char* role, const std::vector<PublicKey>& keys,
                               const std::vector<PublicKey>& others, bool both, const char* remark) {
        std::vector<PublicKey> some;
        std::copy_if(keys.begin(), keys.end(), std::back_inserter(some),
                     [&](const PublicKey& key) { return channel::holds_key(others, key.key) == both; });
        if (!some.empty()) fmt::print("{:<10} {}{}\n", role, fmt::join(names_of(some), " "), remark);
    };
    print_keys("publisher", root.publish_keys, root.head_keys, true, "");
    print_keys("releases", root.publish_keys, root.head_keys, false, " (may only sign them)");
    print_keys("heads", root.head_keys, root.publish_keys, false, " (may only roll out and back)");
}

void print(const RootDraft& draft, const fs::path& file, bool as_json) {
    if (as_json) return print_json(draft, file);
    const Root& root = draft.root();
    fmt::print("channel    {}, root {}\n", root.name, root.version);
    fmt::print("root keys  {} ({} must sign)\n", fmt::join(names_of(root.root_keys), " "), root.threshold);
    print_roles(root);
    fmt::print("tracker    {}\n", fmt::join(root.trackers, " "));
    fmt::print("magnet     {}\n", fmt::join(magnets_of(root), "\n           "));
    fmt::print("keep       {}\n", count_of(static_cast<std::uint64_t>(root.keep), "release"));
    fmt::print("expires    {}; each head after {}\n", utc(root.expires),
               format_duration(seconds(root.lifetime)));
    fmt::print("file       {}\n", file.string());
    if (draft.complete()) return;
    for (const RootDraft::Signers& signers : draft.signers()) {
        fmt::print("signed     {} of {} signatures", signers.there, signers.needed);
        if (signers.version != root.version) fmt::print(" by root {}'s keys", signers.version);
        if (!signers.others.empty()) fmt::print("; not yet by {}", fmt::join(names_of(signers.others), " "));
        fmt::print("\n");
    }
    fmt::print("next       shoal channel sign {} --root KEY.key\n", file.string());
}

void require(bool given, std::string_view option, std::string_view advice) {
    if (!given) throw Error(ExitCode::kUsage, option, "it is missing", advice);
}

std::int64_t whole_seconds(std::chrono::milliseconds duration, std::string_view option) {
    const auto whole = std::chrono::duration_cast<seconds>(duration);
    if (whole < seconds(1))
        throw Error(ExitCode::kUsage, option, "it is less than a second", "write it like 7d");
    return whole.count();
}

std::vector<PublicKey> load_public_keys(const std::vector<fs::path>& paths) {
    std::vector<PublicKey> keys;
    for (const fs::path& path : paths) keys.push_back(load_public_key(path));
    return keys;
}

/// A root key of somebody who signs here, or later.
struct RootKey {
    PublicKey open;
    std::optional<channel::SecretKey> secret;
};

std::vector<RootKey> load_root_keys(const std::vector<fs::path>& paths) {
    std::vector<RootKey> keys;
    for (const fs::path& path : paths) {
        if (path.extension() == ".pub") {
            keys.push_back({load_public_key(path), std::nullopt});
        } else {
            const channel::SecretKey secret = load_secret_key(path);
            keys.push_back({secret.public_key(), secret});
        }
    }
    return keys;
}

/// What a next root keeps where nobody says otherwise.
Root begin_root(const std::optional<channel::SignedRoot>& before) {
    Root root;
    root.lifetime = seconds(std::chrono::hours(7 * 24)).count();
    if (!before) return root;
    root.version = before->root.version + 1;
    root.threshold = before->root.threshold;
    root.keep = before->root.keep;
    root.lifetime = before->root.lifetime;
    return root;
}

}  // namespace

void create_root(const RootOptions& options, bool as_json) {
    require(!options.roots.empty(), "--root", "pass the secret key that 'shoal key new root' has made");
    require(!options.publishers.empty(), "--publisher", "pass the .pub file of who may publish");
    require(!options.trackers.empty(), "--tracker", "pass the tracker's announce URL");
    std::optional<channel::SignedRoot> before;
    if (options.after) before = load_channel(options.after->string()).root;
    // Publishers must not gain a role because somebody forgot the option.
    require(!before || before->root.head_keys == before->root.publish_keys || !options.heads.empty(),
            "--head", "the root before has keys of its own for heads: name those of the next one");
    Root root = begin_root(before);
    root.name = options.name;
    root.expires = std::time(nullptr) + whole_seconds(options.root_expires, "--root-expires");
    if (options.expires) root.lifetime = whole_seconds(*options.expires, "--expires");
    root.keep = options.keep.value_or(root.keep);
    root.threshold = options.threshold.value_or(root.threshold);
    root.trackers = options.trackers;
    std::vector<RootKey> signers = load_root_keys(options.roots);
    for (const RootKey& key : signers) root.root_keys.push_back(key.open);
    root.publish_keys = load_public_keys(options.publishers);
    root.head_keys = options.heads.empty() ? root.publish_keys : load_public_keys(options.heads);
    const fs::path file = options.output.value_or(channel::channel_file_name(root.name));
    const std::optional<channel::SignedRoot> former = before;
    RootDraft draft(std::move(root), std::move(before));
    for (RootKey& former : load_root_keys(options.former_roots)) signers.push_back(std::move(former));
    for (const RootKey& key : signers) {
        draft.check_signer(key.open);
        if (key.secret) draft.sign(*key.secret);
    }
    // A newer root may stand in its predecessor's place, nothing else is replaced.
    const bool in_place = options.after && fs::weakly_canonical(*options.after) == fs::weakly_canonical(file);
    if (in_place && !draft.complete())
        throw Error(
            ExitCode::kRefused, file.string(), "it stays, for its next root lacks signatures",
            "pass all keys that must sign (--root, --former-root), or name another file with -o, which "
            "'shoal channel sign' completes");
    if (in_place) keep_earlier_root(file, *former);
    write_file_atomically(file, draft.write(), in_place ? Overwrite::kYes : Overwrite::kNo);
    print(draft, file, as_json);
}

void sign_root(const RootOptions& options, bool as_json) {
    require(!options.roots.empty(), "--root", "pass the secret root key that is to sign");
    auto [path, draft] = load_draft(options.name);
    for (const fs::path& key : options.roots) draft.sign(load_secret_key(key));
    write_file_atomically(path, draft.write(), Overwrite::kYes);
    print(draft, path, as_json);
    if (draft.complete() && !as_json)
        fmt::print("signed     by all who must\nnext       shoal channel register {}\n", path.string());
}

void show_root(const std::string& name_or_file, bool as_json) {
    const DraftFile file = load_draft(name_or_file);
    print(file.draft, file.path, as_json);
}

}  // namespace shoal::client
