#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <functional>
#include <list>
#include <string>

#include "client/portable/frames.hpp"
#include "client/portable/tcp_sockets.hpp"
#include "common/posix/poller.hpp"

namespace shoal::client {

/// Receives payloads of a push on a host, one at a time, and passes their bytes on to other hosts as they
/// arrive. The origin directs it with frames. It verifies nothing, so its owner must check a complete
/// payload.
///
/// A relay asks another for a payload with its token and an offset, and then receives the bytes from there
/// on.
///
/// It runs in the agent, and in the static launcher on a host without shoal. No function blocks.
class Relay {
  public:
    static constexpr std::size_t kTokenBytes = 32;
    /// Call step() at least this often.
    static constexpr std::chrono::milliseconds kReportEvery{250};

    /// @param report  sends a line with RelayReady or RelayProgress (client/push/protocol/protocol.hpp) to
    /// the origin
    explicit Relay(std::function<void(const std::string&)> report);

    /// Readable when step() has work.
    [[nodiscard]] int file_descriptor() const { return poller_.file_descriptor(); }
    /// Call step() afterwards.
    void handle(const Frame& frame);
    void step();
    /// What it has of the latest payload.
    [[nodiscard]] const std::string& received() const { return payloads_.back().bytes; }

  private:
    struct Payload {
        std::string token;
        std::size_t size = 0;
        std::string bytes;
    };
    struct Client {
        FileDescriptor socket;
        std::string request{};
        const Payload* payload = nullptr;
        std::size_t offset = 0;
    };

    void fetch();
    /// These return false when the connection is over.
    bool read_request(Client& client);
    bool serve(Client& client);
    void report_progress();

    std::function<void(const std::string&)> report_;
    Poller poller_;
    TcpListener listener_ = listen_on_free_port();
    std::deque<Payload> payloads_{1};  ///< the first is empty
    std::list<Client> clients_;
    FileDescriptor source_;
    std::string unsent_request_;
    bool reporting_ = false;
    std::chrono::steady_clock::time_point next_report_{};
};

}  // namespace shoal::client
