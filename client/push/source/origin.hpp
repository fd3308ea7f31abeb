#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/output/report.hpp"
#include "client/push/protocol/addresses.hpp"
#include "client/push/source/source_content.hpp"
#include "client/push/source/source_samples.hpp"
#include "client/push/source/source_server.hpp"

namespace shoal::client::push {

/// The origin's side of one source: it hashes and serves it on other threads, so that only the destructor
/// can block. Its functions throw Error if the source cannot be read or changes.
class Origin {
  public:
    /// @param wake  signalled when step() has work. It outlives this, as `options` and `job` do.
    Origin(const PushOptions& options, Job& job, const WakeEvent& wake);
    Origin(const Origin&) = delete;
    Origin& operator=(const Origin&) = delete;

    /// What every agent is told first.
    [[nodiscard]] const Setup& setup() const { return setup_; }
    [[nodiscard]] const SharedBytes& setup_message() const { return setup_message_; }
    /// The name of the origin's zone; may be empty.
    [[nodiscard]] const std::string& zone() const { return zone_; }
    SourceContent& content() { return content_; }
    SourceSamples& samples() { return samples_; }
    SourceServer& server() { return server_; }
    /// The source does not respond, which is not the fault of any host.
    [[nodiscard]] bool is_stalled() const { return stalled_; }

    /// Waits until `wake_fd` is readable, at most for `timeout`, and does what is due. Throws StaleHashes
    /// too.
    SourceServer::News step(std::chrono::milliseconds timeout, int wake_fd);
    void dial(const std::vector<Endpoint>& peers);
    /// The origin's addresses, best first for that host. The source is served from now on.
    [[nodiscard]] std::vector<Endpoint> addresses_for(const Ready& host);

  private:
    /// Takes the seed, if there is one.
    void serve(std::optional<Seed>& seed);
    void throw_failure(const SourceServer::News& news) const;

    const PushOptions& options_;
    const WakeEvent& wake_;
    const std::vector<InterfaceAddress> interfaces_ = interface_addresses();
    /// Its own addresses, if none is in the networks of --peers-from. The hosts then admit these too.
    const std::vector<IpNetwork> exempt_;
    Setup setup_;
    const std::string zone_;
    SharedBytes setup_message_;
    /// If nothing has changed, or a draft is served, the hosts may never need it.
    std::optional<Seed> unserved_;
    bool serves_ = false;
    bool stalled_ = false;
    Clock::time_point last_step_{};
    Clock::time_point running_since_{};
    SourceServer server_;           ///< has no session in a dry run
    SourceSamples samples_{wake_};  ///< may wait for a download, which `content_` cancels first
    SourceContent content_;
};

}  // namespace shoal::client::push
