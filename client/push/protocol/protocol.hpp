#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "client/push/protocol/addresses.hpp"
#include "client/push/protocol/content_messages.hpp"
#include "common/base/error.hpp"

/// What `shoal push` and the agent on each host exchange through the launcher's standard input and output.
/// A message is one line: kMarker and a JSON object with a "type". Other lines, such as login banners, and
/// unknown types and fields are ignored. The origin also sends each Frame there.
namespace shoal::client::push {

using Clock = std::chrono::steady_clock;

/// The agent's only argument. It changes when old and new programs would misunderstand each other.
inline constexpr int kProtocolVersion = 4;
inline constexpr std::string_view kMarker = "@shoal ";

/// Both sides send it regularly.
struct Heartbeat {};

/// Both sides send it; see TunnelEnd. The origin sends the bytes as a Frame instead.
struct TunnelData {
    std::uint64_t id = 0;
    std::string bytes{};
    std::uint64_t acknowledged = 0;  ///< further bytes of the other side that have left the tunnel
    bool closed = false;
};

// From the origin to an agent.

struct Peers {
    std::vector<Endpoint> peers;
};

/// The agent connects to its own session, and closes any earlier tunnel; see Tunnels.
struct OpenTunnel {
    std::uint64_t id = 0;
    Endpoint source;         ///< a loopback address
    std::uint16_t port = 0;  ///< that of Ready
};

/// The agent ends this push as if its input had ended, and says Hello again. The origin sends nothing until
/// then.
struct Restart {};

using Request = std::variant<Heartbeat, Setup, Content, Hashes, Peers, OpenTunnel, TunnelData, ProbeResult,
                             Restart, Sample>;

// From a host to the origin.

/// From the installation script: there is no usable shoal. It then reads a line with the program's id.
struct NeedsProgram {
    std::string system{};  ///< as `uname -sm` prints it
};
/// From the same script: that version is not in the cache. It then reads a line with the archive's size and
/// digest and the size of the compressed relay program, and then that program; see RelayPayload.
struct NeedsArchive {};

/// A Relay writes this message and the next without the code of this file.
struct RelayReady {
    std::uint16_t port = 0;                    ///< 0: it cannot listen
    std::string ssh_connection;                ///< "CLIENT PORT SERVER PORT", or empty
    std::vector<InterfaceAddress> interfaces;  ///< without prefixes
};
struct RelayProgress {
    std::uint64_t bytes = 0;
    bool connected = false;  ///< to another relay
};
struct RelayResult {
    bool verified = false;
};

/// The agent's first message.
struct Hello {
    std::string zone{};  ///< that it finds itself
};
/// The host accepts peers.
struct Ready {
    std::vector<Endpoint> addresses;    ///< best first; at least one
    std::vector<IpAddress> ssh_client;  ///< where its ssh connection comes from, if it has one
    std::string zone{};
};

struct Progress {
    enum class Step { kChecking, kWaiting, kDownloading };
    Step step = Step::kChecking;
    std::uint64_t bytes_done = 0;  ///< except with kDownloading, any number that changes with progress
    std::uint64_t downloaded = 0;
    int peers = 0;
    int seeds = 0;
    std::string reason;            ///< what limits its rate; may be empty
    std::uint64_t delivering = 0;  ///< with kChecking: the size of the content, once all of it is verified
    std::uint16_t pause_ms = 0;    ///< the next message may come so much later than usual; see report_pause()
    std::uint64_t bytes_to_check = 0;  ///< with kChecking: the total of `bytes_done`; 0 if that counts steps
    bool waits_for_disk = false;       ///< `reason` names its disk
};

struct Warning {
    std::string message;
};

struct Failed {
    ExitCode code = ExitCode::kFailed;
    std::string message;
};

/// The last message of `shoal fleet-agent`.
struct FleetResult {
    std::string json;  ///< a join::HostAnswer
};

using Reply = std::variant<Heartbeat, NeedsProgram, NeedsArchive, Hello, NeedsIndex, NeedsHashes, Ready,
                           Progress, Warning, Done, Failed, RelayReady, RelayProgress, RelayResult,
                           TunnelData, Probe, Rejected, NeedsSample, FleetResult>;

template <typename Field>
void for_each_field(TunnelData& m, const Field& field) {
    field("id", m.id);
    field("bytes", Binary{m.bytes});
    field("acknowledged", m.acknowledged);
    field("closed", m.closed);
}

template <typename Field>
void for_each_field(OpenTunnel& m, const Field& field) {
    field("id", m.id);
    field("source", m.source);
    field("port", m.port);
}

template <typename Field>
void for_each_field(NeedsProgram& m, const Field& field) {
    field("system", m.system);
}

template <typename Field>
void for_each_field(InterfaceAddress& m, const Field& field) {
    field("interface", m.interface);
    field("address", m.address);
}

template <typename Field>
void for_each_field(RelayReady& m, const Field& field) {
    field("port", m.port);
    field("ssh_connection", m.ssh_connection);
    field("interfaces", m.interfaces);
}

template <typename Field>
void for_each_field(RelayProgress& m, const Field& field) {
    field("bytes", m.bytes);
    field("connected", m.connected);
}

template <typename Field>
void for_each_field(RelayResult& m, const Field& field) {
    field("verified", m.verified);
}

template <typename Field>
void for_each_field(Hello& m, const Field& field) {
    field("zone", Binary{m.zone});
}

template <typename Field>
void for_each_field(Peers& m, const Field& field) {
    field("peers", m.peers);
}

template <typename Field>
void for_each_field(Ready& m, const Field& field) {
    field("addresses", m.addresses);
    field("ssh_client", m.ssh_client);
    field("zone", Binary{m.zone});
}

template <typename Field>
void for_each_field(Progress& m, const Field& field) {
    field("step", m.step);
    field("bytes_done", m.bytes_done);
    field("downloaded", m.downloaded);
    field("peers", m.peers);
    field("seeds", m.seeds);
    field("reason", m.reason);
    field("delivering", m.delivering);
    field("pause_ms", m.pause_ms);
    field("bytes_to_check", m.bytes_to_check);
    field("waits_for_disk", m.waits_for_disk);
}

template <typename Field>
void for_each_field(Warning& m, const Field& field) {
    field("message", m.message);
}

template <typename Field>
void for_each_field(Failed& m, const Field& field) {
    field("code", m.code);
    field("message", m.message);
}

template <typename Field>
void for_each_field(FleetResult& m, const Field& field) {
    field("json", m.json);
}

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
