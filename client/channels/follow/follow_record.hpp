#pragma once

#include <cstddef>
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "channel/wave.hpp"
#include "client/channels/follow/local_releases.hpp"
#include "client/daemon/api/channels.hpp"

namespace shoal::daemon {

/// What survives of a followed channel when the daemon ends, however it ends. Which release is the current
/// one stands nowhere here: the link `current` says it.
struct FollowRecord {
    std::string root;  ///< the `.channel` file that is believed
    std::string folder;
    Placement placement = Placement::kLink;
    std::vector<std::string> labels;
    std::vector<std::string> host_labels;  ///< not stored here
    std::vector<std::string> files;        ///< sorted globs, which take precedence over those of the root
    std::optional<channel::ReleaseName> pinned;
    bool assigned = false;  ///< it is followed only for as long as the root has one of the host's labels
    std::string ratchet;    ///< channel::Ratchet's
    std::string head;       ///< the newest that was believed; empty: none
    LocalReleases releases;
    /// The release of which those who use it were told last, and whether that is over.
    std::optional<channel::ReleaseName> told;
    bool told_ended = false;
    bool told_failed = false;   ///< --on-switch or --health has failed, and the release has stayed
    std::int64_t given_up = 0;  ///< sequence of the head whose release has failed here; 0: none
    std::string failure;        ///< why
    /// The numbers of the last releases whose switch has failed here. They stay after a release is deleted,
    /// because the fleet may return to it.
    std::set<std::int64_t> failed_switches;

    /// Those of the channel and of the host, each once.
    [[nodiscard]] std::vector<std::string> all_labels() const;
    /// Returns a record with only its root and the user's choices.
    [[nodiscard]] FollowRecord settings() const;

    void note_failed_switch(std::int64_t number) {
        constexpr std::size_t kMaxNumbers = 100;
        if (failed_switches.size() >= kMaxNumbers) failed_switches.erase(failed_switches.begin());
        failed_switches.insert(number);
    }
    void end_rejection() {
        given_up = 0;
        failure.clear();
    }
};

/// JSON. Reading throws Error (kFailed) for what is not such a record.
std::string write_record(const FollowRecord& record);
FollowRecord read_follow_record(const std::string& text);

/// One release of a record. Reading throws Error or nlohmann::json::exception.
nlohmann::json release_json(const LocalRelease& release);
LocalRelease release_from(const nlohmann::json& from);

}  // namespace shoal::daemon
