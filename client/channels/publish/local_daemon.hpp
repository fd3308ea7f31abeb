#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/channels/publish/channel_file.hpp"
#include "client/fleet/fleet_access.hpp"
#include "client/remote/daemons.hpp"
#include "client/remote/rpc_client.hpp"
#include "client/send/seeder.hpp"
#include "client/swarm/network_options.hpp"

namespace shoal::client {

/// The daemon of this machine, for who has content to be served for longer than a command runs.
class LocalDaemon {
  public:
    /// Returns the address that the options name if it is one of this host, and otherwise the default one.
    /// Throws Error for options that cannot be read.
    static remote::RpcAddress address_of(const remote::RpcTargets& targets, const Warn& warn);
    /// Returns nothing if no daemon answers, if it refuses the credentials, or if it is not in the same fleet
    /// as this command.
    /// Warns unless the default address is merely unused.
    static std::optional<LocalDaemon> find(const remote::RpcAddress& address, const FleetAccess& fleet,
                                           const Warn& warn);
    explicit LocalDaemon(std::shared_ptr<remote::Rpc> client, NetworkOptions options = {})
        : client_(std::move(client)), options_(std::move(options)) {}

    /// Warns of the options that the daemon would not honour. Returns false if it would admit peers that they
    /// exclude.
    [[nodiscard]] bool may_serve(const SeedingOptions& seeding, const Warn& warn) const;

    /// A torrent, and the folder that its content is in.
    struct Place {
        std::int64_t torrent = 0;
        std::filesystem::path folder;
        std::string name;
        std::vector<std::string> labels;
        std::string hash;
        int peers = 0;
        bool is_source = false;  ///< a publisher has added it
        std::chrono::system_clock::time_point added;

        [[nodiscard]] bool is_snapshot_of(const std::string& channel) const;
    };

    /// Gives it complete content, which it only ever reads. It verifies all of it first.
    /// @param source  where it comes from, which may be the same: what else the daemon has in that place with
    /// the same label is of an older version, and goes
    /// @return the directory from which the daemon served this content before; empty if it did not
    std::filesystem::path serve(const std::string& manifest, const std::filesystem::path& content,
                                const std::filesystem::path& source, const std::string& label);
    /// Limits the upload of that content to this many bytes a second.
    void limit_upload(std::uint64_t rate);
    /// Where it serves that content from: a followed channel may have it as a release.
    [[nodiscard]] std::filesystem::path folder() const;
    [[nodiscard]] std::vector<Place> places() const;
    /// The bytes that it has ever sent of a torrent; 0 if it does not have that.
    [[nodiscard]] std::int64_t uploaded(const std::string& hash) const;
    /// Stops serving the releases of a channel that are not in `kept`, unless another channel has them too.
    /// It deletes their snapshots, but never a source.
    /// What was added after the last of the earlier releases stays, because another job may be about to
    /// publish it. If the daemon has none of those releases, what was added in the last hour stays.
    /// @param kept  info-hashes; empty: the channel is removed
    /// @param previous  the info-hash of the release that was current when this job began, which need not be
    /// kept
    void keep_only(const std::string& channel, const std::set<std::string>& kept,
                   const std::string& previous = {});
    /// If it serves this torrent as a published source, it goes on with that for this channel too.
    void add_label(const std::string& hash, const std::string& channel);
    /// Their content stays.
    void remove(const std::vector<std::int64_t>& torrents);
    /// Does it serve the content by now? Throws Error where it cannot: say it may not read it.
    [[nodiscard]] bool serves();
    /// A tracker that has just learnt of the torrent is asked again at once.
    void announce();
    /// What a publisher has signed, for the DHT and for peers. Returns false if that fails.
    bool say(const std::string& channel, const std::vector<std::string>& items);
    /// Takes back what serve() gave, unless it was there before.
    void forget();

  private:
    std::shared_ptr<remote::Rpc> client_;
    NetworkOptions options_;
    std::int64_t torrent_ = 0;
    bool was_there_ = false;
};

}  // namespace shoal::client
