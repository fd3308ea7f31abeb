#pragma once

#include <cstdint>
#include <functional>
#include <libtorrent/address.hpp>
#include <libtorrent/extensions.hpp>
#include <libtorrent/io_context.hpp>
#include <libtorrent/session_handle.hpp>
#include <map>
#include <memory>

#include "client/session/disk/disk_io.hpp"
#include "common/base/mutex.hpp"

namespace shoal::client {

/// How the threads of other sessions reach one session. It is a plugin of that session, and may outlive it.
class SessionLink : public lt::plugin {
  public:
    using Work = std::function<void(lt::session_handle&, disk::Disk&)>;

    explicit SessionLink(std::shared_ptr<disk::Disk*> disk) : disk_(std::move(disk)) {}

    void open(lt::session_handle session);
    /// Call this before the session ends. Later work is dropped.
    void close();

    /// Runs `work` on the session's network thread. Work that meets a removed torrent ends there.
    void post(Work work);
    /// Returns the TCP port on which the session listens at this local address, or 0.
    [[nodiscard]] std::uint16_t port_at(const lt::address& address) const;

    /// Only while the session exists.
    [[nodiscard]] disk::Disk::Traffic traffic() const { return (*disk_)->traffic(); }

    lt::feature_flags_t implemented_features() override { return alert_feature; }
    void on_alert(const lt::alert* alert) override;

  private:
    const std::shared_ptr<disk::Disk*> disk_;
    mutable Mutex mutex_;
    lt::session_handle session_ SHOAL_GUARDED_BY(mutex_);
    std::map<lt::address, std::uint16_t> ports_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::client
