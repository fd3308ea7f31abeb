#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "client/push/protocol/protocol.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal::client::push {

/// Copies between a local socket and the messages of a tunnel, on the origin or on a host. It does not block.
///
/// An end sends at most kWindowBytes that the other has not yet written to its socket. Both can therefore
/// always read from the launcher, and a session that does not read holds up no other message.
class TunnelEnd {
  public:
    static constexpr std::size_t kWindowBytes = 2 << 20;  ///< as that of an OpenSSH session

    /// @param socket  non-blocking; without one, the tunnel closes at once
    TunnelEnd(std::uint64_t id, FileDescriptor socket) : id_(id), socket_(std::move(socket)) {}

    /// Ignores the messages of other tunnels.
    void receive(const TunnelData& data);
    /// Returns the next message for the other end. Call it until there is none, after receive() and whenever
    /// the socket becomes readable or writable.
    std::optional<TunnelData> next();
    [[nodiscard]] bool closed() const { return closed_; }

  private:
    /// These return false if the connection has ended.
    bool write_socket();
    bool read_socket(std::string& bytes);

    std::uint64_t id_;
    FileDescriptor socket_;
    std::string unwritten_;
    std::size_t unacknowledged_ = 0;  ///< written to the socket
    std::size_t in_flight_ = 0;       ///< read from it
    bool other_closed_ = false;
    bool closed_ = false;
};

}  // namespace shoal::client::push
