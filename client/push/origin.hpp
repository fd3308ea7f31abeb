#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "client/output/report.hpp"
#include "client/push/addresses.hpp"
#include "client/push/source_content.hpp"
#include "client/send/seeder.hpp"

namespace shoal::client::push {

/// The session that serves the source of a push. Its functions throw Error if the source cannot be read or
/// changes.
class Origin final : private SeedListener {
  public:
    /// @param wake  signalled when step() has work. It outlives this, as `options` and `job` do.
    Origin(const PushOptions& options, Job& job, const WakeEvent& wake);
    Origin(const Origin&) = delete;
    Origin& operator=(const Origin&) = delete;

    /// What every agent is told first.
    [[nodiscard]] const Setup& setup() const { return setup_; }
    [[nodiscard]] const SharedBytes& setup_message() const { return setup_message_; }
    /// Changes the setup, and with the next step() the session.
    void use_tls(bool tls);
    SourceContent& content() { return content_; }
    /// The Content message for version 0.2.0, or null. If the others get a draft, such hosts have a swarm of
    /// their own.
    const SharedBytes& content_without_draft();
    [[nodiscard]] std::uint64_t uploaded() const {
        return seeder_.size() > 0 ? seeder_.status().uploaded : 0;
    }
    /// It has dropped its peers, and reads the source again because a file was touched.
    [[nodiscard]] bool rechecking() const { return seeder_.rechecking(); }
    /// Returns true once after each recheck.
    bool take_resumed() { return std::exchange(resumed_, false); }

    /// Waits until `wake_fd` is readable, at most for `timeout`, and does what is due.
    /// @return warnings
    std::vector<std::string> step(std::chrono::milliseconds timeout, int wake_fd);
    void dial(const std::vector<Endpoint>& peers);
    /// The origin's addresses, best first for that host. The source is served from now on.
    [[nodiscard]] std::vector<Endpoint> addresses_for(const Ready& host);

  private:
    /// Takes the seed, if there is one.
    void serve(std::optional<Seed>& seed);

    void on_event(const Event& event) override;
    void on_rechecked(const Seed& seed, const std::string& change) override;
    void on_changed(const Seed&, const std::string& change) override {
        throw content_.source_changed(change);
    }
    void on_failed(const Seed&, const Error& error) override { throw error; }

    const PushOptions& options_;
    const WakeEvent& wake_;
    const std::vector<InterfaceAddress> interfaces_ = interface_addresses();
    /// Its own addresses, if none is in the networks of --peers-from. The hosts then admit these too.
    const std::vector<IpNetwork> exempt_;
    Setup setup_;
    SessionProfile profile_;
    SharedBytes setup_message_;
    /// If nothing has changed, or a draft is served, the hosts may never need it.
    std::optional<Seed> unserved_;
    SharedBytes without_draft_;
    Seeder seeder_;  ///< has no session in a dry run
    std::vector<TorrentId> torrents_;
    std::size_t checked_torrents_ = 0;  ///< those that accept peers
    std::vector<Endpoint> undialled_;
    std::vector<Endpoint> listening_;
    std::vector<std::string> warnings_;  ///< for the next step() to return
    bool resumed_ = false;
    SourceContent content_;
};

}  // namespace shoal::client::push
