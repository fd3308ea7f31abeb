#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <libtorrent/extensions.hpp>
#include <libtorrent/session_handle.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <thread>
#include <vector>

#include "client/session/interop/torrent_dialler.hpp"
#include "common/base/mutex.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/posix/poller.hpp"
#include "common/posix/wake_event.hpp"

/// Inside client/session only: refuses incoming uTP (BEP 29) where a session wants TCP alone, which is ten
/// times as fast and more.
///
/// A client that dials over uTP first, as libtorrent's and Transmission's do, waits for seconds where nobody
/// answers. A RESET sends it to TCP at once. libtorrent sends none, so its socket gets a second one beside
/// it, at the same address (SO_REUSEPORT), and the kernel hands the first packets of uTP connections to that
/// one.
///
/// Transmission 3.00 needs more: by a fault of its own it hangs up the TCP connection that follows, and comes
/// back after a quarter of an hour. Its libutp tells itself by the first packet, which has the extension
/// "extension bits" (2); libtorrent's has none. The packet's source port is the port that it listens on, so
/// it is dialled there, for one torrent after the other: the packet does not say for which.
namespace shoal::client {

/// uTP's first packet, ST_SYN, as far as a refusal needs it.
struct UtpSyn {
    std::uint16_t connection;
    std::uint16_t sequence;
    bool old_libutp;

    /// None for any other packet.
    static std::optional<UtpSyn> parse(std::string_view packet);
};

/// The ST_RESET, 20 bytes, that refuses it: no longer than what it answers.
std::string utp_reset(const UtpSyn& syn, std::chrono::microseconds now);

/// From then on the kernel gives uTP's first packets to the new socket, and all others to `udp_socket`, which
/// is bound already. The error is the kernel's.
FileDescriptor divert_first_packets(int udp_socket, std::error_code& error);

/// For session_params, so that it is there before the first socket is. Has a thread of its own, which
/// answers.
class UtpRefusal : public libtorrent::plugin {
  public:
    /// @param finished_dial  the session's seeding_outgoing_connections
    /// @param incoming_percent  see AddedPlaces
    /// @param refused  set for each peer that is to be dialled
    /// @param may_dial  whether an address may be dialled, which tells it info-hashes; if not set, any may
    UtpRefusal(bool finished_dial, int incoming_percent, std::shared_ptr<std::atomic<bool>> refused,
               std::function<bool(const IpAddress&)> may_dial = {});
    UtpRefusal(const UtpRefusal&) = delete;
    UtpRefusal& operator=(const UtpRefusal&) = delete;
    ~UtpRefusal() override;

    libtorrent::feature_flags_t implemented_features() override { return alert_feature; }
    void added(const libtorrent::session_handle& session) override { dialler_.use(session); }
    /// On libtorrent's thread, before it reads from a socket that it tells of.
    void on_alert(const libtorrent::alert* alert) override;
    std::shared_ptr<libtorrent::torrent_plugin> new_torrent(const libtorrent::torrent_handle& torrent,
                                                            libtorrent::client_data_t) override;

    /// Returns the bytes to send behind a RESET, given those behind the header of the SYN.
    using Appendix = std::function<std::string(std::string_view payload, const IpAddress& from)>;
    /// The function runs on this object's thread.
    void append_to_resets(Appendix appendix);

    /// Closes its sockets, so that the session can open the same ports again. For any thread.
    void release_ports();

  private:
    void answer_until_stopped();
    void answer(int socket);
    /// Returns the next caller that will not try TCP by itself, or nothing when all are answered.
    std::optional<Endpoint> refuse_until_one_waits(int socket);

    TorrentDialler dialler_;
    int incoming_percent_;
    Poller poll_;
    WakeEvent wake_;  ///< to stop, or to dial
    std::atomic<bool> stopping_ = false;
    std::shared_ptr<std::atomic<bool>> refused_;
    std::function<bool(const IpAddress&)> may_dial_;
    Mutex mutex_;
    std::vector<FileDescriptor> sockets_ SHOAL_GUARDED_BY(mutex_);
    Appendix appendix_ SHOAL_GUARDED_BY(mutex_);
    std::jthread thread_;
};

}  // namespace shoal::client
