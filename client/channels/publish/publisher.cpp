#include "client/channels/publish/publisher.hpp"

#include <pwd.h>
#include <unistd.h>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <utility>

#include "channel/release_item.hpp"
#include "client/channels/publish/key_files.hpp"
#include "client/channels/tracker_api/tracker_json.hpp"
#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"
#include "common/base/steady_seconds.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/machine_name.hpp"
#include "common/posix/secret_file.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::client {
namespace {

std::string user_and_machine() {
    passwd entry{};
    passwd* user = nullptr;
    std::array<char, 4096> buffer{};
    ::getpwuid_r(::geteuid(), &entry, buffer.data(), buffer.size(), &user);
    return fmt::format("{}@{}", user != nullptr ? user->pw_name : std::to_string(::geteuid()),
                       machine_name());
}

/// After the trackers have lost a release of this machine, another machine may have used its number.
bool reuses_number(const SaidHead& said, const std::vector<channel::ReleaseName>& kept) {
    const channel::ReleaseName ours = said.head.head.newest();
    return said.release && std::ranges::count(kept, ours) == 0 &&
           std::ranges::any_of(kept,
                               [&](const channel::ReleaseName& one) { return one.number >= ours.number; });
}

std::optional<CurrentHead> head_at(const ChannelTrackers& trackers) {
    auto newest = trackers.current();
    if (!newest) return std::nullopt;
    return CurrentHead{{newest->head, std::move(newest->release)}, true, std::move(newest->manifest)};
}

}  // namespace

Publisher::Publisher(const PublisherOptions& options, Signs what, Warn warn)
    : file_(std::make_unique<const ChannelFile>(load_newest_channel(options.channel, options.fleet, warn))),
      warn_(std::move(warn)),
      trackers_(root(), options.fleet, options.token.empty() ? std::string() : read_secret(options.token),
                warn_),
      fleet_(options.fleet),
      daemon_address_(LocalDaemon::address_of(options.rpc, warn_)) {
    for (const std::filesystem::path& path : options.keys) {
        const channel::SecretKey key = load_secret_key(path);
        const channel::PublicKey& open = key.public_key();
        const bool releases = channel::holds_key(root().publish_keys, open.key);
        const bool heads = channel::holds_key(root().head_keys, open.key);
        if (!releases && !heads)
            throw Error(
                ExitCode::kRefused, path.string(),
                fmt::format("key {} may not publish in '{}'", channel::key_name(open.id), root().name),
                "'shoal channel show' lists the permitted keys");
        if (releases) release_key_.emplace(key);
        if (heads) head_key_.emplace(key);
    }
    if (what == Signs::kReleases && !release_key_)
        throw Error(ExitCode::kRefused, options.keys.front().string(),
                    fmt::format("this key may only sign rollouts and rollbacks in '{}'", root().name),
                    "add --key with a publisher key: 'shoal channel show' lists them");
    if (what == Signs::kHeads && !head_key_)
        throw Error(ExitCode::kRefused, options.keys.front().string(),
                    fmt::format("it may only sign releases of '{}'", root().name),
                    "pass a head key: 'shoal channel show' lists them");
    if (root().expires <= std::time(nullptr))
        throw Error(ExitCode::kRefused, file_->path.string(),
                    "the channel's root has expired according to this host's clock",
                    "check the clock, or run 'shoal channel renew' with the root key");
}

std::optional<LocalDaemon> Publisher::local_daemon() const {
    return LocalDaemon::find(daemon_address_, fleet_, [this](const std::string& text) {
        if (!std::exchange(warned_of_daemon_, true)) warn_(text);
    });
}

std::optional<CurrentHead> Publisher::read_current(const ChannelTrackers& trackers, const Warn& warn) const {
    constexpr std::size_t kMostSaid = std::size_t{16} << 10;
    std::optional<SaidHead> said;
    if (is_there(files().said()))
        said = read_said(read_file(files().said(), kMostSaid), root(), files().said().string());
    auto newest = head_at(trackers);
    if (!said) return newest;
    const channel::Head& ours = said->head.head;
    if (!newest) {
        // Others have published since, and the last of them by a key that was revoked.
        if (ours.sequence < trackers.history().sequence) return std::nullopt;
    } else if (const channel::Head& theirs = newest->said.head.head; said->unsent_after &&
                                                                     theirs.sequence > *said->unsent_after &&
                                                                     theirs.newest() != ours.newest()) {
        warn(fmt::format("ignoring release {}: it did not reach the trackers, and they have a newer head",
                         ours.release));
        newest->replaced.add(ours.release, ours.sequence);
        return newest;
    } else if (ours.sequence <= theirs.sequence || reuses_number(*said, trackers.history().releases)) {
        return newest;
    }
    return CurrentHead{std::move(*said), false, {}};
}

std::int64_t Publisher::current_sequence() const {
    const std::string status = trackers_.without_warnings().ask("status");
    return read_tracker_json("the tracker",
                             [&] { return parse_json(status).value("sequence", std::int64_t{0}); });
}

std::vector<HostStatus> Publisher::hosts() const {
    return read_hosts(trackers_.without_warnings().ask("hosts"), steady_seconds());
}

void Publisher::publish(const channel::Publication& publication,
                        const std::optional<channel::Change>& change) const {
    trackers_.publish(publication, signed_change(change, publication.head.head.sequence));
    tell_others({publication.head, publication.release});
}

void Publisher::point(const channel::SignedHead& head, const std::optional<channel::Change>& change) const {
    try {
        trackers_.point(head, signed_change(change, head.head.sequence));
    } catch (const Error& failure) {
        const bool urgent = change && change->state == channel::Change::State::kUndone;
        if (urgent && failure.code() == ExitCode::kNoPeer) tell_others({head, std::nullopt});
        throw;
    }
    tell_others({head, std::nullopt});
}

std::vector<std::string> Publisher::items_of(const SaidHead& said) const {
    std::vector<std::string> items{channel::write_head(said.head)};
    if (!said.release) return items;
    if (auto release = channel::write_release_item(*said.release, &*head_key_))
        items.push_back(std::move(*release));
    return items;
}

void Publisher::tell_others(const SaidHead& said) const {
    try {
        write_file_atomically(files().said(), write_said(said), Overwrite::kYes);
    } catch (const Error& failure) {
        warn_(
            fmt::format("{}: if the trackers lose this head, its numbers may be used again", failure.what()));
    }
    if (auto daemon = local_daemon()) daemon->say(root().name, items_of(said));
}

std::string Publisher::signed_change(std::optional<channel::Change> change, std::int64_t sequence) const {
    if (!change) return {};
    change->sequence = sequence;
    change->user = user_and_machine();
    return channel::sign_change(*change, root().name, head_key_.value());
}

channel::SignedRelease Publisher::sign(const channel::Release& release) const {
    return channel::sign_release(release, *release_key_);
}

channel::SignedHead Publisher::sign(std::int64_t sequence, const channel::ReleaseName& release,
                                    std::optional<channel::Wave> wave,
                                    const std::optional<channel::InfoHash>& torrent) const {
    channel::Head head;
    head.channel = root().name;
    head.sequence = sequence;
    head.release = release.number;
    head.digest = release.digest;
    head.expires = std::time(nullptr) + root().lifetime;
    head.wave = std::move(wave);
    head.info_hash = torrent;
    return channel::sign_head(head, *head_key_);
}

}  // namespace shoal::client
