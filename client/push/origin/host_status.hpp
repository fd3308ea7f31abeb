#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/push/protocol/protocol.hpp"
#include "common/base/rate_meter.hpp"
#include "common/net/tcp_health.hpp"

namespace shoal::client::push {

/// In the order in which a host passes through them.
enum class HostState {
    kQueued,
    kConnecting,
    kInstalling,
    kConnected,  ///< it waits for a manifest
    kChecking,
    kWaiting,  ///< for another process that downloads into the same directory
    kDownloading,
    kDone,
    kFailed
};

/// "queued", "connecting" and so on.
std::string_view name_of(HostState state);

/// An agent sends a heartbeat every second.
inline constexpr std::chrono::seconds kSilentAfter{3};

struct Timeouts {
    std::chrono::milliseconds connect;   ///< from the launch to the first message
    std::chrono::milliseconds progress;  ///< without a message, or without progress
};

/// Something that a host has asked for, and that may still be in preparation.
enum class Awaited { kContent, kHashes, kIndexedContent, kSample, kProgramId, kArchive };

/// What the origin knows about one host, and how that changes with its messages. It does no I/O.
struct HostStatus {
    std::string name;
    HostState state = HostState::kQueued;
    Progress progress{};
    Done done{};
    Failed failure{};
    Clock::time_point heard{};          ///< its last message, or the end of the pause that it announced
    Clock::time_point progressed{};     ///< the last change of its state or of its bytes
    std::string address{};              ///< how the launcher's messages name it
    std::uint16_t port = kDefaultPort;  ///< on which it accepts peers
    std::string zone{};                 ///< that it has found itself, and then that of its session
    Clock::time_point ready{};          ///< since when it accepts them
    bool had_time_to_share = false;     ///< it has downloaded for long enough to meet other hosts
    bool waited = false;                ///< for another download, so the others had nothing to share with it
    bool tunnelled = false;             ///< it has answered through a tunnel
    /// When other hosts last made progress while it may have waited for its turn, to log in or for data.
    Clock::time_point passed_over{};
    RateMeter rate = RateMeter();         ///< of its download
    std::optional<std::string> system{};  ///< see NeedsProgram
    std::vector<Awaited> awaited{};
    NeedsSample sample{};  ///< its last request for one
    /// A connection to it that has lost large packets since its last progress.
    std::optional<TcpHealth> lossy_connection{};

    [[nodiscard]] bool launching() const {
        return state == HostState::kConnecting || state == HostState::kInstalling;
    }
    [[nodiscard]] bool finished() const { return state >= HostState::kDone; }

    [[nodiscard]] bool is_responsive(Clock::time_point now) const {
        return state != HostState::kConnecting && now - heard < kSilentAfter;
    }

    void enter(HostState next, Clock::time_point now);
    /// `other` was connecting until now. This host's timeout starts again if it may have waited behind it.
    void note_login_of(const HostStatus& other, Clock::duration connect_timeout, Clock::time_point now);
    void accepts_peers(std::uint16_t on_port, Clock::time_point now);
    void update(Progress next, Clock::time_point now);
    /// Whether it has received nothing for so long that direct connections to the origin must have failed.
    /// @param others_tunnelled  another host has needed a tunnel
    [[nodiscard]] bool needs_tunnel(bool others_tunnelled, Clock::time_point now) const;
    /// Returns the failure if a timeout has passed.
    /// @param any_progressed  when any host of the push last made progress
    [[nodiscard]] std::optional<Failed> timed_out(const Timeouts& timeouts, Clock::time_point any_progressed,
                                                  Clock::time_point now) const;
    /// Returns the failure that its agent has sent, or the cause of it if the origin knows better.
    [[nodiscard]] Failed explain(Failed reported) const;
    /// What it is doing, or what limits its rate.
    [[nodiscard]] std::string activity(Clock::time_point now) const;
};

}  // namespace shoal::client::push
