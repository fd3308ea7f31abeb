#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "channel/wave.hpp"

namespace shoal::client {

/// What a tracker knows of a host that follows a channel.
struct HostStatus {
    std::string id;
    std::string name;
    std::vector<std::string> labels;
    std::string state;
    std::string why;
    std::int64_t newest = 0;                  ///< the release that its state is about
    std::int64_t sequence = 0;                ///< of the head that it knows
    std::int64_t seen_at = 0;                 ///< seconds since 1970, by the clock of who reads it
    std::int64_t current = 0;                 ///< the release that it uses
    std::optional<channel::Sha256> digest{};  ///< of `newest`; none: not reported
    std::int64_t checked_at = 0;  ///< when its health program last passed, as `seen_at`; 0: it has none
    bool pinned = false;          ///< it stays with a release of its own choice

    [[nodiscard]] bool is_silent() const { return state == "silent"; }
    /// Whether its state is about this release. Without a digest, the number has to suffice.
    [[nodiscard]] bool reports_on(const channel::ReleaseName& release) const {
        return newest == release.number && digest.value_or(release.digest) == release.digest;
    }
};

/// A host that was last heard this many seconds ago counts as switched off.
inline constexpr std::int64_t kSilentHost = 900;

/// The hosts of a tracker's answer to "hosts". Throws Error (kFailed) for what is none.
/// @param now  the tracker's clock may show something else: its times are moved by the difference
std::vector<HostStatus> read_hosts(const std::string& answer, std::int64_t now);

/// "label=canary,10%,100%": each wave holds those before it, and the last one is everybody. `others` is not
/// set. Throws Error (kUsage).
std::vector<channel::Wave> parse_waves(const std::string& text);

/// Raises each share until it includes a host that is not silent, and that the wave's labels do not include
/// already.
std::vector<channel::Wave> widen_to_hosts(std::vector<channel::Wave> waves,
                                          const std::vector<HostStatus>& hosts, std::string_view channel);

/// How the hosts of a wave are doing with its release. Before the first wave nobody switches to it: then all
/// hosts count, and those that have fetched it are healthy.
struct WaveProgress {
    std::size_t hosts = 0;
    std::vector<HostStatus> healthy;
    std::vector<HostStatus> failed;
    std::vector<HostStatus> missing;   ///< not finished or silent; also a label that no host has
    std::vector<HostStatus> skipped;   ///< silent, and not counted in `hosts`
    std::vector<HostStatus> pinned{};  ///< not counted either
};

/// @param share     everybody where the head has no wave
/// @param sequence  of the wave's head: what a host said before it heard of that does not count
/// @param since     hosts that were last heard before then are skipped, unless they have a label of the wave
///                  or use its release
/// @param returns   to an earlier release, which a host may still use because it never got a later one
WaveProgress progress_of(const std::vector<HostStatus>& hosts, const channel::Wave& wave,
                         std::string_view channel, const channel::ReleaseName& release, std::int64_t sequence,
                         std::int64_t since, bool returns = false);

/// Moves healthy hosts that have not reported, or not passed their health program, since `at` to the missing
/// ones: they may have died too recently to be silent.
void require_reports_since(WaveProgress& progress, std::int64_t at);

/// "1%" of the hosts of a wave, or "3" of them: the most that may fail, or be unavailable.
class FailureLimit {
  public:
    /// Throws Error (kUsage).
    explicit FailureLimit(const std::string& text, std::string_view option = "--stop-at");
    [[nodiscard]] bool exceeded(std::size_t failed, std::size_t hosts) const;

  private:
    double most_ = 0;
    bool share_ = false;
};

/// Skips the silent hosts among the missing ones, if `limit` allows them all. Skips no host at all if they
/// would be the majority, unless `limit` allows that. The last hosts of a wave or of one of its labels are
/// always waited for.
void apply_max_unavailable(WaveProgress& progress, const channel::Wave& wave, const FailureLimit& limit);

}  // namespace shoal::client
