#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/push/launch/host_connection.hpp"
#include "client/push/relay/relay_tree.hpp"
#include "common/posix/background_task.hpp"

namespace shoal::client::push {

/// Bytes that many hosts need, and what goes through the launcher to each of them.
struct RelayPayload {
    SharedBytes start;     ///< starts the host's Relay, which answers RelayReady
    SharedBytes bytes;     ///< travels from host to host
    SharedBytes end;       ///< makes the host verify them, and answer RelayResult
    SharedBytes fallback;  ///< is sent if that result is a failure
};

/// Sends large messages and archives so that they leave the origin about once, by directing the Relay of each
/// host. A host receives them in the order of the calls.
class Broadcasts {
  public:
    /// @param allowed  the networks of --peers-from
    /// @param wake     signalled when step() has work. It outlives this, as `connections` does.
    Broadcasts(const HostConnections& connections, std::vector<IpNetwork> allowed, const WakeEvent& wake)
        : connections_(connections), allowed_(std::move(allowed)), wake_(wake) {}

    /// Sends an encoded Request of any size to a current agent. Hosts share it if they get the same pointer.
    /// @param content_bytes  a small message is relayed too if its copies would exceed a fiftieth of this
    void send_message(std::size_t host, const SharedBytes& message, std::uint64_t content_bytes);
    void send_payload(std::size_t host, const RelayPayload& payload);

    void handle(std::size_t host, const RelayReady& ready);
    void handle(std::size_t host, const RelayProgress& progress);
    void handle(std::size_t host, const RelayResult& result);
    void left(std::size_t host);
    /// Call it in each round of the event loop. Throws Error.
    void step(Clock::time_point now);

  private:
    struct Broadcast {
        BackgroundTask<RelayPayload> sealing;
        RelayPayload payload;
        std::optional<RelayTree> tree;  ///< once it has the payload
        std::string token = random_key();
        std::map<std::size_t, Endpoint> relays;
    };
    enum class Stage { kIdle, kStarting, kReceiving, kVerifying };
    struct Recipient {
        std::deque<SharedBytes> queue;  ///< keys of `broadcasts_`, and small messages
        Stage stage = Stage::kIdle;     ///< of the first entry
    };

    void advance(std::size_t host);
    /// What the host is receiving; null unless it is at that stage.
    Broadcast* current(std::size_t host, Stage stage);
    void direct_relays(Broadcast& broadcast);
    void feed(std::size_t host, std::size_t& offset);

    const HostConnections& connections_;
    const std::vector<IpNetwork> allowed_;
    const WakeEvent& wake_;
    std::map<SharedBytes, Broadcast> broadcasts_;
    std::map<std::size_t, Recipient> recipients_;
    std::map<std::size_t, std::size_t> fed_;  ///< the next offset for each host whose source is the origin
    Clock::time_point next_review_{};
};

}  // namespace shoal::client::push
