#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "channel/head.hpp"

namespace shoal::channel {

inline constexpr std::size_t kMaxUserBytes = 128;
inline constexpr std::size_t kMaxReasonBytes = 800;
/// The HTTP header that carries a signed change, in base64, together with its head.
inline constexpr std::string_view kChangeHeader = "Shoal-Change";
/// The HTTP header with the SHA-256, in hex, of a body that is sent in parts.
inline constexpr std::string_view kUploadHeader = "Shoal-Upload";

/// A channel's last change, and its outcome. A head key signs it, and the trackers keep it beside the head.
/// Only publishers read it: followers act on heads alone.
struct Change {
    enum class Action { kPublish, kRollout, kRollback };
    /// Of two records with the same sequence, the one with the later state counts.
    enum class State {
        kInProgress,  ///< A job waits for the hosts, or has ended before they were ready.
        kSent,        ///< No job waits, so only the hosts' reports show the outcome.
        kFailed,      ///< Hosts have failed, and the fleet has not returned.
        kUndone,      ///< Hosts have failed, and the fleet has returned to `previous`.
        kFinished
    };

    Action action = Action::kPublish;
    State state = State::kInProgress;
    ReleaseName desired{};
    std::optional<ReleaseName> previous{};  ///< the stable release when it began
    std::int64_t replaces = 0;              ///< the number that the head named then; 0: none
    std::int64_t sequence = 0;              ///< of the head with which this state was reached
    std::string user{};                     ///< "USER@MACHINE"
    std::string reason{};                   ///< the hosts that have failed or were skipped

    /// The release that the head names.
    [[nodiscard]] ReleaseName assigned() const {
        return state == State::kUndone ? previous.value() : desired;
    }
    /// Whether it was recorded with this head, or with one that this head renews.
    [[nodiscard]] bool describes(const Head& head) const;
    [[nodiscard]] bool is_later_than(const Change& other) const;
    bool operator==(const Change&) const = default;
};

std::string_view name_of(Change::Action action);
std::string_view name_of(Change::State state);

/// Cuts `user` and `reason` to their maximum.
std::string sign_change(const Change& change, std::string_view channel, const SecretKey& key);
/// Returns nothing for a newer format, or unless a head key of the root has signed it for that channel.
std::optional<Change> read_change(std::string_view bytes, const Root& root);

}  // namespace shoal::channel
