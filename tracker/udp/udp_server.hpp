#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "common/net/ip_address.hpp"
#include "tracker/udp/datagram.hpp"

namespace shoal::tracker {

/// Fills in the answers of a batch, which are empty before. Called from every thread at the same time.
using DatagramHandler = std::function<void(std::span<Datagram> batch)>;

/// Answers datagrams in batches (recvmmsg, sendmmsg), with a socket of its own for each thread and address.
/// The answer leaves from the address that was asked, also on a host with several.
class UdpServer {
  public:
    /// Binds at once. Throws Error (kFailed) that names the address where it is taken.
    UdpServer(const std::vector<Endpoint>& listen, unsigned threads, DatagramHandler handler);
    UdpServer(const UdpServer&) = delete;
    UdpServer& operator=(const UdpServer&) = delete;
    ~UdpServer();  ///< stops

    void start();
    void stop();

  private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace shoal::tracker
