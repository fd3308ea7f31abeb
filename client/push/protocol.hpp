#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "client/push/source_identity.hpp"
#include "client/receive/replacement_rules.hpp"
#include "client/swarm/session_profile.hpp"
#include "common/base/error.hpp"

/// What `shoal push` and the agent on each host exchange through the launcher's standard input and output.
/// A message is one line: kMarker and a JSON object with a "type". Other lines, such as login banners, and
/// unknown types and fields are ignored.
namespace shoal::client::push {

using Clock = std::chrono::steady_clock;

/// The agent's only argument. It changes when old and new programs would misunderstand each other.
inline constexpr int kProtocolVersion = 1;
/// What an agent can do within that version; revision 2 has ReplacementRules and attributes. An agent also
/// accepts its revision as its argument, which is how the installation script asks for one.
inline constexpr int kAgentRevision = 2;
inline constexpr std::string_view kMarker = "@shoal ";

/// Both sides send it regularly.
struct Heartbeat {};

/// The part of a SessionProfile that all machines of a push share.
struct NetworkSettings {
    Network profile = Network::kFleet;
    Encryption encryption = Encryption::kAllowed;
    std::uint64_t limit_up = 0;
    std::uint64_t limit_down = 0;
    int network_threads = 0;
    std::uint16_t port = 0;  ///< of the hosts; 0: kDefaultPort or a free one
    std::uint16_t first_extra_port = 0;
    std::vector<IpNetwork> peers_from;
};

/// A session that finds no peers by itself, and admits only those that have `key`.
SessionProfile closed_profile(const NetworkSettings& settings, const std::string& key);

// From the origin to an agent, in this order.

struct Setup {
    std::string directory;  ///< any bytes; "~" and relative paths are resolved on the host
    std::string name;
    std::string key;  ///< see Membership
    SourceIdentity source;
    NetworkSettings network;
    std::vector<IpAddress> origin_addresses;
    std::int64_t timeout_ms = 0;  ///< the agent exits after so long without a message
    bool dry_run = false;
    bool keep_old = false;
    bool sync = false;
    ReplacementRules rules{};
};

struct Content {
    std::string manifest;
    std::string attributes{};  ///< see encode_attributes(); an origin of version 0.2.0 sends none
};

struct Peers {
    std::vector<Endpoint> peers;
};

using Request = std::variant<Heartbeat, Setup, Content, Peers>;

// From a host to the origin.

/// From the installation script: there is no usable shoal. It then reads a line with the program's id.
struct NeedsProgram {};
/// From the same script: that version is not in the cache. It then reads a line with a size, and
/// an archive of that size.
struct NeedsArchive {};
/// The agent's first message.
struct Hello {
    int revision = 1;
};
/// The host has an older version, and asks for the Content again, with a chunk index.
struct NeedsIndex {};

/// The host accepts peers.
struct Ready {
    std::vector<Endpoint> addresses;    ///< best first; at least one
    std::vector<IpAddress> ssh_client;  ///< where its ssh connection comes from, if it has one
};

struct Progress {
    enum class Step { kChecking, kWaiting, kDownloading };
    Step step = Step::kChecking;
    std::uint64_t bytes_done = 0;
    std::uint64_t downloaded = 0;
    int peers = 0;
    int seeds = 0;
    std::string reason;            ///< what limits its rate; may be empty
    std::uint64_t delivering = 0;  ///< with kChecking: the size of the content, once all of it is verified
};

struct Warning {
    std::string message;
};

/// What happened to DIR/NAME, or in a dry run what would happen.
enum class Outcome { kCreated, kReplaced, kUnchanged, kSource, kNotInstalled };

struct Done {
    Outcome outcome = Outcome::kCreated;
    std::string path;
    std::uint64_t downloaded = 0;
    std::string difference;  ///< in a dry run: why it would be replaced
    TreeChanges changes{};
    std::string link_target{};  ///< if `path` is a symbolic link
};

struct Failed {
    ExitCode code = ExitCode::kFailed;
    std::string message;
};

using Reply = std::variant<Heartbeat, NeedsProgram, NeedsArchive, Hello, NeedsIndex, Ready, Progress, Warning,
                           Done, Failed>;

/// These return a whole line.
std::string encode_request(const Request& request);
std::string encode_reply(const Reply& reply);
/// These return nothing for a line that is not a known message. They throw Error (kFailed) for a damaged one.
std::optional<Request> decode_request(std::string_view line);
std::optional<Reply> decode_reply(std::string_view line);

/// Splits a stream into lines.
class LineBuffer {
  public:
    /// @param max_bytes  the beginning of a longer line is dropped
    explicit LineBuffer(std::size_t max_bytes) : max_bytes_(max_bytes) {}
    /// Returns the lines that `bytes` completes, without their line breaks.
    std::vector<std::string> add(std::string_view bytes);

  private:
    std::size_t max_bytes_;
    std::string partial_;
};

}  // namespace shoal::client::push
