#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "channel/head.hpp"
#include "channel/used_numbers.hpp"
#include "client/channels/publish/channel_file.hpp"
#include "client/channels/publish/local_daemon.hpp"
#include "client/channels/publish/publisher_files.hpp"
#include "client/channels/tracker_api/channel_trackers.hpp"
#include "client/channels/tracker_api/rollout_waves.hpp"
#include "client/channels/tracker_api/said_head.hpp"

namespace shoal::client {

/// What every command that says something in a channel takes.
struct PublisherOptions {
    std::string channel;                      ///< its name or file
    std::vector<std::filesystem::path> keys;  ///< one with both roles, or one for each
    std::filesystem::path token;              ///< empty: none
    remote::RpcTargets rpc;                   ///< the local daemon
    FleetAccess fleet;
};

/// What a command has to sign.
enum class Signs {
    kReleases,  ///< and heads where one of the keys may
    kHeads
};

/// A channel's current release, as far as its publisher can tell.
struct CurrentHead {
    SaidHead said;
    bool at_trackers = true;          ///< false: it was said from here, and they do not have it
    std::string manifest{};           ///< the release's, with its chunk index; empty: it was said from here
    channel::UsedNumbers replaced{};  ///< of an unsent head (see SaidHead), which the DHT may still have

    /// What followers have that no wave has reached; none: nothing yet.
    [[nodiscard]] std::optional<channel::ReleaseName> everybodys() const {
        const channel::Head& head = said.head.head;
        return head.staged() ? head.wave->others : head.newest();
    }
};

/// What a rollout needs of a channel. Each function throws Error (kNoPeer) if no tracker can be reached.
class ChannelControl {
  public:
    virtual ~ChannelControl() = default;
    [[nodiscard]] virtual const channel::Root& root() const = 0;
    /// The head with the highest sequence that the trackers have, or that was sent from here; none: the
    /// channel is empty.
    [[nodiscard]] virtual std::optional<CurrentHead> current() const = 0;
    [[nodiscard]] virtual ChannelTrackers::History history() const = 0;
    /// The sequence of the trackers' current head.
    [[nodiscard]] virtual std::int64_t current_sequence() const = 0;
    [[nodiscard]] virtual std::vector<HostStatus> hosts() const = 0;
    [[nodiscard]] virtual std::optional<channel::InfoHash> torrent_of(
        const channel::ReleaseName& release) const = 0;
    /// Signs and sends a change and its head, for a release that the trackers keep. If no tracker can be
    /// reached, the DHT and peers still get the head of a change that was undone.
    virtual void send_head(const channel::Change& change, const std::optional<channel::Wave>& wave,
                           const std::optional<channel::InfoHash>& torrent) const = 0;
    /// Signs and sends a later state of the current head's change.
    virtual void record(const channel::Change& change) const = 0;
    /// See ChannelTrackers.
    [[nodiscard]] virtual std::optional<channel::RolloutRecord> conclude(
        const channel::RolloutJob& job) const = 0;
};

/// Who says in a channel which release is the current one: its root, the keys that may, and its trackers.
/// What it says goes to the daemon of this machine too, which hands it to the DHT and to peers. What was said
/// last stands in NAME.channel.said.
class Publisher final : public ChannelControl {
  public:
    /// Goes by the newest root that the trackers have. Throws Error: kRefused for keys that may not, and for
    /// a root that has expired.
    Publisher(const PublisherOptions& options, Signs what, Warn warn);

    [[nodiscard]] const channel::Root& root() const override { return file_->root.root; }
    [[nodiscard]] const ChannelTrackers& trackers() const { return trackers_; }
    [[nodiscard]] PublisherFiles files() const { return {file_->path}; }
    /// Connects to the daemon of this host. It warns once about one that cannot be used.
    [[nodiscard]] std::optional<LocalDaemon> local_daemon() const;
    /// False: others say which release is the current one.
    [[nodiscard]] bool signs_heads() const { return head_key_.has_value(); }

    [[nodiscard]] std::optional<CurrentHead> current() const override {
        return read_current(trackers_, warn_);
    }
    /// The same for a step after which current() is called anyway.
    [[nodiscard]] std::optional<CurrentHead> current_without_warnings() const {
        return read_current(trackers_.without_warnings(), [](const std::string&) {});
    }
    [[nodiscard]] ChannelTrackers::History history() const override { return trackers_.history(); }
    [[nodiscard]] std::int64_t current_sequence() const override;
    [[nodiscard]] std::vector<HostStatus> hosts() const override;
    [[nodiscard]] std::optional<channel::InfoHash> torrent_of(
        const channel::ReleaseName& release) const override {
        return trackers_.package(release).release.release.info_hash_v1;
    }
    void send_head(const channel::Change& change, const std::optional<channel::Wave>& wave,
                   const std::optional<channel::InfoHash>& torrent) const override {
        point(sign(change.sequence, change.assigned(), wave, torrent), change);
    }
    void record(const channel::Change& change) const override {
        trackers_.record(signed_change(change, change.sequence));
    }
    [[nodiscard]] std::optional<channel::RolloutRecord> conclude(
        const channel::RolloutJob& job) const override {
        return trackers_.without_warnings().conclude(job);
    }

    /// Throws Error (kNoPeer) if no tracker can be reached. Nobody else hears of the release then.
    void publish(const channel::Publication& publication, const std::optional<channel::Change>& change) const;
    /// The head alone, of a release that the trackers keep.
    void point(const channel::SignedHead& head, const std::optional<channel::Change>& change = {}) const;
    /// For the DHT and for peers: mutable items of BEP 44.
    [[nodiscard]] std::vector<std::string> items_of(const SaidHead& said) const;

    [[nodiscard]] channel::SignedRelease sign(const channel::Release& release) const;
    /// Good from now on for as long as the root says.
    /// @param torrent  see channel::Head::info_hash
    [[nodiscard]] channel::SignedHead sign(std::int64_t sequence, const channel::ReleaseName& release,
                                           std::optional<channel::Wave> wave,
                                           const std::optional<channel::InfoHash>& torrent) const;

  private:
    [[nodiscard]] std::optional<CurrentHead> read_current(const ChannelTrackers& trackers,
                                                          const Warn& warn) const;
    /// Adds the user and the sequence. Returns an empty string for no change.
    [[nodiscard]] std::string signed_change(std::optional<channel::Change> change,
                                            std::int64_t sequence) const;
    /// Keeps it for current(), and gives it to the daemon of this machine.
    void tell_others(const SaidHead& said) const;

    std::unique_ptr<const ChannelFile> file_;  ///< stays where it is: the trackers refer to its root
    std::optional<channel::SecretKey> release_key_;
    std::optional<channel::SecretKey> head_key_;
    Warn warn_;
    ChannelTrackers trackers_;
    FleetAccess fleet_;
    remote::RpcAddress daemon_address_;
    mutable bool warned_of_daemon_ = false;
};

}  // namespace shoal::client
