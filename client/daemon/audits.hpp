#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <future>
#include <list>
#include <thread>

#include "client/daemon/api/audit_control.hpp"
#include "common/posix/wake_event.hpp"

namespace shoal::daemon {

/// Compares stored content with its hashes, on request and on a schedule. Each audit reads one item at a
/// time.
class Audits final : public AuditControl {
  public:
    using ListItems = std::function<std::vector<AuditItem>(const std::vector<TorrentNumber>&, bool blobs)>;

    /// @param phase  any number that differs between hosts, and stays the same after a restart
    Audits(ListItems list, std::uint64_t phase) : list_(std::move(list)), phase_(phase) {}

    std::string start(const std::vector<TorrentNumber>& torrents, bool blobs) override;
    [[nodiscard]] std::optional<std::vector<AuditResult>> results(const std::string& id) const override;

    /// Returns true once in each interval of the time of day, unless the last scheduled audit still runs.
    /// @param now  seconds since 1970
    bool is_due(std::int64_t now, std::chrono::seconds interval);
    /// Includes the blobs, and has idle priority.
    void start_scheduled(const std::vector<TorrentNumber>& torrents) { add(torrents, true).scheduled = true; }

    /// Call this when the file descriptor is readable.
    void work();
    [[nodiscard]] int file_descriptor() const { return wake_.file_descriptor(); }

  private:
    struct Audit {
        std::string id;
        bool scheduled = false;
        std::deque<AuditItem> items;  ///< the first one is being read
        std::vector<AuditResult> results;
        ContentCheck check;
        std::future<std::string> damage;
        std::jthread reader;
    };

    Audit& add(const std::vector<TorrentNumber>& torrents, bool blobs);
    /// Returns whether the first item is finished.
    bool advance(Audit& audit);
    void start_reading(Audit& audit);

    ListItems list_;
    std::uint64_t phase_;
    std::optional<std::int64_t> last_call_;  ///< of is_due()
    WakeEvent wake_;
    std::list<Audit> audits_;  ///< the oldest first
};

}  // namespace shoal::daemon
