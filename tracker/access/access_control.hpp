#pragma once

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <variant>
#include <vector>

#include "common/base/mutex.hpp"
#include "common/fleet/fleet.hpp"
#include "common/net/ip_network.hpp"
#include "tracker/access/access_lists.hpp"
#include "tracker/access/rate_limiter.hpp"
#include "tracker/model/announce.hpp"
#include "tracker/model/failure.hpp"

namespace shoal::tracker {

struct AccessOptions {
    /// One info-hash in hex a line; '#' begins a comment. None: every swarm is served.
    std::optional<std::filesystem::path> allow_list;
    /// One `KEY NAME` a line. None: no key is asked for.
    std::optional<std::filesystem::path> key_file;
    /// One `ROLE TOKEN NAME` a line. None: no role is needed to read and publish channels.
    std::optional<std::filesystem::path> token_file;
    std::vector<IpNetwork> trusted_proxies;
    std::uint32_t requests_per_second = 0;  ///< of one address, in bursts of twice that; 0: no limit
    /// Handed out in place of the loopback address of peers on the tracker's own machine.
    std::optional<IpAddress> external_address;
};

/// A request as a front end sees it, before anything in it is believed.
struct Caller {
    IpAddress connection;  ///< the other end of the connection, or the sender of the datagram
    /// The values of X-Forwarded-For, line by line in the order in which they came; none over UDP.
    std::span<const std::string_view> forwarded_for;
    std::string_view key;  ///< from the tracker's path; empty: none
};

/// Who really asks.
struct Source {
    /// The right-most address of X-Forwarded-For that is no trusted proxy, where the connection comes from a
    /// trusted one; else the connection's.
    IpAddress address;
    bool known = true;  ///< false: a proxy said "unknown" or the like; the address is the proxy's
    /// Its `ip`, `ipv4` and `ipv6` count: it speaks for others, as a trusted proxy does.
    bool believed = false;
};

/// Entries of the files; nothing where there is no such file.
struct ListCounts {
    std::optional<std::size_t> allowed;
    std::optional<std::size_t> keys;
    std::optional<std::size_t> tokens;
};

/// Who may announce what, and as whom. Thread-safe.
class AccessControl {
  public:
    /// Reads the files. Throws Error: kFileSystem, or kUsage with the line that is wrong.
    explicit AccessControl(AccessOptions options);

    /// Reads the files again; on an error throws and goes on with what it had.
    void reload();
    /// From now on, announces and scrapes need a key of this fleet or of the key file, and its tokens are
    /// valid.
    void set_fleet(std::shared_ptr<const fleet::Fleet> fleet);
    /// Makes this an admin token for as long as there is no fleet. @param token  empty: none
    void set_own_token(std::string token);
    [[nodiscard]] bool is_closed() const { return closed_; }
    /// What was read last.
    [[nodiscard]] ListCounts counts() const;
    /// Lets a swarm in besides the allow list.
    void allow(const InfoHash& info_hash);
    void disallow(const InfoHash& info_hash);

    /// Decides whether a request is let in, and counts it for its source's rate.
    /// @param swarm  nothing where the request names none, or only asks for counts
    /// @param now    milliseconds of a steady clock
    /// @return who asks, or why that request is refused
    [[nodiscard]] std::variant<Source, Failure> admit(const Caller& caller, const InfoHash* swarm,
                                                      std::uint64_t now);
    /// Where the announcer can be dialled. An address that nobody can dial is kept with port 0.
    [[nodiscard]] PeerContact contact_of(const AnnounceRequest& request, const Source& source) const;

    /// What the bearer of a token may do with channels. Takes as long whatever the token has right.
    [[nodiscard]] Role role_of(std::string_view token) const;
    /// Whether this is the token of a host that `shoal init --retire-secrets` would lock out.
    [[nodiscard]] bool lacks_newest_secret(std::string_view token) const;
    /// Whether reading and publishing channels need a role, even with the file of the channel.
    [[nodiscard]] bool asks_for_tokens() const;

  private:
    [[nodiscard]] bool trusts(const IpAddress& proxy) const;
    [[nodiscard]] Source source_of(const Caller& caller) const;
    [[nodiscard]] std::optional<Failure> check_lists(std::string_view key, const IpAddress& source,
                                                     const InfoHash* swarm) const;

    const AccessOptions options_;
    RateLimiter limiter_;
    std::atomic<bool> closed_{false};  ///< whether `fleet_` is set, so that an open tracker takes no lock
    mutable Mutex mutex_;
    std::shared_ptr<const fleet::Fleet> fleet_ SHOAL_GUARDED_BY(mutex_);
    std::unordered_set<InfoHash> allowed_ SHOAL_GUARDED_BY(mutex_);     ///< from the file
    std::unordered_set<InfoHash> registered_ SHOAL_GUARDED_BY(mutex_);  ///< through allow()
    std::unordered_map<std::string, std::string> keys_ SHOAL_GUARDED_BY(mutex_);
    std::vector<Token> tokens_ SHOAL_GUARDED_BY(mutex_);
    std::string own_token_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::tracker
