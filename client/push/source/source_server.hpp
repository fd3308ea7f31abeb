#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "client/push/protocol/protocol.hpp"
#include "client/send/seeder.hpp"
#include "common/base/mutex.hpp"

namespace shoal::client::push {

/// Runs the origin's Seeder on a thread of its own. Any call into the source's file system may block for
/// ever, and the event loop must then still send heartbeats and obey signals. No function but the destructor
/// waits for the source.
class SourceServer final : private SeedListener {
  public:
    /// @param fixed_ports  a listener that fails is an error
    /// @param wake         signalled when there is News. It outlives this.
    SourceServer(std::filesystem::path source, SessionProfile profile, bool fixed_ports,
                 const WakeEvent& wake);
    SourceServer(const SourceServer&) = delete;
    SourceServer& operator=(const SourceServer&) = delete;
    ~SourceServer() override;

    /// Does nothing after the first call. Throws Error.
    void start(bool with_session);
    void serve(Seed seed);
    /// Gives the first seed its real manifest.
    void resolve_draft(std::string manifest);
    /// Connects all torrents to these, once they accept peers.
    void dial(std::vector<Endpoint> peers);
    void check_piece(std::uint32_t piece);
    void look_for(std::size_t host, Probe probe);

    struct News {
        std::vector<std::string> warnings;
        std::vector<std::pair<std::size_t, ProbeResult>> probes;  ///< by host
        bool resumed = false;                                     ///< a recheck has found the same content
        std::optional<std::string> change;                        ///< how the source has changed
        std::optional<std::uint32_t> wrong_piece;                 ///< the result of check_piece()
        std::exception_ptr failure;
    };
    News take_news();
    [[nodiscard]] std::vector<Endpoint> listening() const;
    /// It has dropped its peers, and reads the source again because a file was touched.
    [[nodiscard]] bool rechecking() const { return rechecking_; }
    /// How long the thread, or the session's reads, have been waiting for the source.
    [[nodiscard]] Clock::duration stalled_for(Clock::time_point now) const { return now - responded_.load(); }
    /// Waits briefly for the current number of bytes, and otherwise returns the last known one.
    std::uint64_t uploaded();
    /// As it was at the last call of uploaded() that was answered.
    [[nodiscard]] std::vector<CardUse> card_use() const;

  private:
    void post(std::function<void()> task);
    void tell(const std::function<void(News&)>& change);
    void run();
    void step();
    void poll_source();

    void on_event(const Event& event) override;
    void on_rechecked(const Seed& seed, const std::string& change) override;
    void on_changed(const Seed& seed, const std::string& change) override;
    void on_failed(const Seed&, const Error& error) override { throw error; }

    const std::filesystem::path source_;
    const SessionProfile profile_;
    const bool fixed_ports_;
    const WakeEvent& wake_;
    WakeEvent posted_;

    // Only the thread uses these, once it runs.
    Seeder seeder_;
    std::vector<TorrentId> torrents_;
    std::size_t checked_torrents_ = 0;  ///< those that accept peers
    std::vector<Endpoint> undialled_;
    std::set<std::uint32_t> suspect_pieces_;
    Clock::time_point next_poll_{};
    std::uint64_t polled_bytes_ = 0;  ///< uploaded until the last poll
    bool reads_wait_ = false;

    mutable Mutex mutex_;
    std::vector<std::function<void()>> tasks_ SHOAL_GUARDED_BY(mutex_);
    News news_ SHOAL_GUARDED_BY(mutex_);
    std::vector<Endpoint> listening_ SHOAL_GUARDED_BY(mutex_);
    std::vector<CardUse> cards_ SHOAL_GUARDED_BY(mutex_);
    std::atomic<bool> stopping_ = false;
    std::atomic<bool> rechecking_ = false;
    std::atomic<std::uint64_t> uploaded_ = 0;
    std::atomic<Clock::time_point> responded_ = Clock::now();
    std::thread thread_;
};

}  // namespace shoal::client::push
