#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "client/push/protocol/protocol.hpp"
#include "common/base/rate_meter.hpp"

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

/// What the origin knows about one host.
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
    Clock::time_point ready{};          ///< since when it accepts them
    bool in_second_round = false;       ///< it waits for that round; see TlsChoice
    bool had_time_to_share = false;     ///< it has downloaded for long enough to meet other hosts
    bool waited = false;                ///< for another download, so the others had nothing to share with it
    int revision = 0;                   ///< of its agent, once that has started
    bool tunnelled = false;             ///< it has answered through a tunnel
    /// When other hosts last made progress while it had to wait for its turn at the origin.
    Clock::time_point passed_over{};
    RateMeter rate = RateMeter();  ///< of its download

    [[nodiscard]] bool launching() const {
        return state == HostState::kConnecting || state == HostState::kInstalling;
    }
    [[nodiscard]] bool finished() const { return state >= HostState::kDone; }

    [[nodiscard]] bool is_responsive(Clock::time_point now) const {
        return state != HostState::kConnecting && now - heard < kSilentAfter;
    }

    void enter(HostState next, Clock::time_point now);
    void update(Progress next, Clock::time_point now);
    /// Returns the failure if a timeout has passed.
    /// @param any_progressed  when any host of the push last made progress
    [[nodiscard]] std::optional<Failed> timed_out(const Timeouts& timeouts, Clock::time_point any_progressed,
                                                  Clock::time_point now) const;
    /// What it is doing, or what limits its rate.
    [[nodiscard]] std::string activity(Clock::time_point now) const;
};

}  // namespace shoal::client::push
