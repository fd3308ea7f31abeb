#include "client/channels/publish/channel_root.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <string_view>
#include <utility>

#include "channel/channel_name.hpp"
#include "client/channels/publish/key_files.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

using channel::PublicKey;
using channel::Root;
using channel::RootDraft;
using channel::SignedRoot;
using std::chrono::seconds;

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

/// One channel on its way to all trackers that any of its roots names.
class Registration {
  public:
    Registration(const ChannelFile& file, FleetAccess fleet, std::string token)
        : fleet_(std::move(fleet)),
          token_(std::move(token)),
          kept_(load_earlier_roots(file.path)),
          roots_{file.root} {
        name_trackers(file.root);
        own_trackers_ = trackers_.size();
        while (roots_.size() <= channel::kMostEarlierRoots && roots_.back().root.version > 1) {
            auto before = root_before(roots_.back());
            if (!before) break;
            name_trackers(*before);
            roots_.push_back(std::move(*before));
        }
    }

    void run(const std::function<void(const std::string& url)>& registered, const Warn& warn) const {
        for (std::size_t i = 0; i < trackers_.size(); ++i) {
            try {
                send_to(trackers_[i]);
                registered(trackers_[i].url());
            } catch (const Error& failure) {
                if (i < own_trackers_) throw;
                warn(fmt::format("{}: hosts that know only this tracker will not get the new root",
                                 failure.what()));
            }
        }
    }

  private:
    void name_trackers(const SignedRoot& root) {
        for (const std::string& url : fleet_.channel_trackers(root.root.trackers)) {
            ChannelTracker tracker(url, fleet_, token_);
            const bool known =
                std::any_of(trackers_.begin(), trackers_.end(),
                            [&](const ChannelTracker& one) { return one.url() == tracker.url(); });
            if (!known) trackers_.push_back(std::move(tracker));
        }
    }

    /// From this machine, or from a tracker.
    [[nodiscard]] std::optional<SignedRoot> root_before(const SignedRoot& root) const {
        const std::int64_t version = root.root.version - 1;
        const auto fits = [&](const SignedRoot& one) {
            try {
                channel::check_successor(one, root);
                return true;
            } catch (const Error&) {
                return false;
            }
        };
        for (const SignedRoot& one : kept_)
            if (one.root.version == version && fits(one)) return one;
        for (const ChannelTracker& tracker : trackers_) {
            try {
                const std::string file = tracker.root(root.root.name, version);
                if (file.empty()) continue;
                SignedRoot one = channel::read_signed_root(file, tracker.url());
                if (fits(one)) return one;
            } catch (const Error&) {  // run() says what is wrong with it
            }
        }
        return std::nullopt;
    }

    void send_to(const ChannelTracker& tracker) const {
        const std::string& name = roots_.front().root.name;
        const std::string newest = tracker.root(name);
        const std::int64_t there =
            newest.empty() ? 0 : channel::read_signed_root(newest, tracker.url()).root.version;
        const auto send = [&](const SignedRoot& root) {
            tracker.send_root(channel::write_signed_root(root));
        };
        for (std::size_t i = roots_.size(); i-- > 1;)
            if (roots_[i].root.version > there) send(roots_[i]);
        send(roots_.front());
        // One that was registered with a later root alone lacks those before it.
        for (const SignedRoot& root : roots_) {
            if (root.root.version >= there || !tracker.root(name, root.root.version).empty()) continue;
            send(root);
        }
    }

    FleetAccess fleet_;
    std::string token_;
    std::vector<SignedRoot> kept_;   ///< by this machine
    std::vector<SignedRoot> roots_;  ///< the newest first, without a gap
    std::vector<ChannelTracker> trackers_;
    std::size_t own_trackers_ = 0;  ///< the newest root's, which come first
};

}  // namespace

DraftFile create_root(const RootOptions& options) {
    require(!options.roots.empty(), "--root", "pass the secret key created by 'shoal key new root'");
    require(!options.publishers.empty(), "--publisher", "pass the publisher's .pub file");
    require(!options.trackers.empty(), "--tracker", "pass the tracker's announce URL");
    std::optional<channel::SignedRoot> before;
    if (options.after) before = load_channel(options.after->string(), options.fleet).root;
    // Publishers must not gain a role because somebody forgot the option.
    require(!before || before->root.head_keys == before->root.publish_keys || !options.heads.empty(),
            "--head", "the previous root has separate head keys: pass the head keys for the new root");
    Root root = begin_root(before);
    root.name = options.name;
    root.expires = std::time(nullptr) + whole_seconds(options.root_expires, "--root-expires");
    if (options.expires) root.lifetime = whole_seconds(*options.expires, "--expires");
    root.keep = options.keep.value_or(root.keep);
    root.threshold = options.threshold.value_or(root.threshold);
    root.trackers = options.trackers;
    if (before) root.hosts = before->root.hosts;
    std::vector<RootKey> signers = load_root_keys(options.roots);
    for (const RootKey& key : signers) root.root_keys.push_back(key.open);
    root.publish_keys = load_public_keys(options.publishers);
    root.head_keys = options.heads.empty() ? root.publish_keys : load_public_keys(options.heads);
    const fs::path file = options.output.value_or(channel::channel_file_name(root.name));
    const std::optional<channel::SignedRoot> former = before;
    RootDraft draft(std::move(root), std::move(before));
    for (RootKey& key : load_root_keys(options.former_roots)) signers.push_back(std::move(key));
    for (const RootKey& key : signers) {
        draft.check_signer(key.open);
        if (key.secret) draft.sign(*key.secret);
    }
    // A newer root may stand in its predecessor's place, nothing else is replaced.
    const bool in_place = options.after && fs::weakly_canonical(*options.after) == fs::weakly_canonical(file);
    if (in_place && !draft.complete())
        throw Error(
            ExitCode::kRefused, file.string(), "not replaced, because the next root lacks signatures",
            "pass all keys that must sign (--root, --former-root), or name another file with -o, which "
            "'shoal channel sign' completes");
    if (in_place) keep_earlier_root(file, *former);
    write_file_atomically(file, draft.write(), in_place ? Overwrite::kYes : Overwrite::kNo);
    return {file, std::move(draft)};
}

DraftFile change_root_settings(const SignedRoot& current, const fs::path& output,
                               const RootOptions& options) {
    require(options.keep || options.expires || options.renews || options.hosts, "--keep or --expires",
            "pass the setting to change");
    require(!options.roots.empty(), "--root", "pass the secret root key to sign with");
    Root root = current.root;
    root.keep = options.keep.value_or(root.keep);
    if (options.expires) root.lifetime = whole_seconds(*options.expires, "--expires");
    if (options.renews)
        root.expires = std::time(nullptr) + whole_seconds(options.root_expires, "--root-expires");
    root.hosts = options.hosts.value_or(root.hosts);
    if (!options.renews && root.hosts == current.root.hosts && root.keep == current.root.keep &&
        root.lifetime == current.root.lifetime)
        return {output, RootDraft(channel::write_signed_root(current), output.string())};
    ++root.version;
    RootDraft draft(std::move(root), current);
    for (const fs::path& key : options.roots) draft.sign(load_secret_key(key));
    if (!draft.complete())
        throw Error(ExitCode::kRefused, output.string(), "not changed, because more root keys must sign",
                    "pass each with --root, or use 'shoal channel create --after' and 'shoal channel sign'");
    keep_earlier_root(output, current);
    write_file_atomically(output, draft.write(), Overwrite::kYes);
    return {output, std::move(draft)};
}

DraftFile sign_root(const RootOptions& options) {
    require(!options.roots.empty(), "--root", "pass the secret root key to sign with");
    DraftFile file = load_draft(options.name, options.fleet);
    for (const fs::path& key : options.roots) file.draft.sign(load_secret_key(key));
    write_file_atomically(file.path, file.draft.write(), Overwrite::kYes);
    return file;
}

void register_channel(const std::string& name_or_file, const FleetAccess& fleet, const std::string& token,
                      const std::function<void(const std::string& url)>& registered, const Warn& warn) {
    Registration(load_channel(name_or_file, fleet), fleet, token).run(registered, warn);
}

}  // namespace shoal::client
