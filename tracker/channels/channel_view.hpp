#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "channel/change.hpp"
#include "channel/host_rules.hpp"
#include "channel/publication.hpp"
#include "channel/used_numbers.hpp"
#include "tracker/model/record.hpp"

namespace shoal::tracker {

inline std::shared_ptr<const std::string> shared_bytes(std::string bytes) {
    return std::make_shared<const std::string>(std::move(bytes));
}

/// A release that was published, or waits for that, for who wants that one.
struct KeptRelease {
    channel::ReleaseName name;
    std::int64_t published_at = 0;  ///< seconds since 1970; 0: no head has named it yet
    std::int64_t size = 0;          ///< bytes of content
    std::string note;
    std::shared_ptr<const std::string> package;  ///< channel::Package
    std::vector<InfoHash> info_hashes{};
    std::optional<channel::Sha256> previous{};  ///< see channel::Release
    std::string content_name{};
};

KeptRelease kept_release(const channel::SignedRelease& release, std::shared_ptr<const std::string> package,
                         std::int64_t at);

/// Returns the info-hashes that peers announce, v1 first.
std::vector<InfoHash> swarms_of_release(const channel::Release& release);

struct RecordedChange : channel::Change {
    std::string bytes;  ///< as it was signed
};

/// A channel as it is now. What it points at never changes.
struct ChannelView {
    std::string name;
    std::shared_ptr<const std::string> root;  ///< the `.channel` file
    /// Those before it, the oldest first, without a gap: for who knows an older one.
    std::vector<std::shared_ptr<const std::string>> earlier_roots;
    std::shared_ptr<const std::string> package;        ///< the publication's; null: nothing was published
    std::shared_ptr<const std::string> head;           ///< the publication's
    std::shared_ptr<const std::string> release_bytes;  ///< what a publisher has signed of it
    std::shared_ptr<const std::string> signature;      ///< minisign's, of those bytes
    std::shared_ptr<const std::vector<channel::HostRule>> host_rules;  ///< of the root
    std::int64_t root_version = 0;
    std::int64_t root_expires = 0;
    std::int64_t sequence = 0;  ///< the highest that the root's keys have signed, also without a publication
    channel::UsedNumbers used;
    /// A follower's head whose release is not here yet. It is not stored, because the next report repeats it.
    std::optional<channel::SignedHead> awaited;
    std::int64_t head_lifetime = 0;  ///< in seconds, as the root says
    // Of the publication.
    std::int64_t head_expires = 0;
    channel::Release release;
    channel::Sha256 digest{};                    ///< of the release
    std::optional<channel::ReleaseName> others;  ///< of its wave, also of one for all hosts
    std::optional<channel::Wave> wave;
    std::shared_ptr<const RecordedChange> change;  ///< null: an older publisher, or a recovered head
    std::vector<KeptRelease> releases;  ///< as many as followers keep, the one that was named last at the end

    /// Null: it is not here.
    [[nodiscard]] std::shared_ptr<const std::string> root_of(std::int64_t version) const;
    /// The bytes of the publication are these two in a row, so that it needs no copy of the manifest.
    [[nodiscard]] std::string publication_start() const;
    [[nodiscard]] std::string_view publication_rest() const { return std::string_view(*package).substr(1); }
    /// Empty: nothing was published.
    [[nodiscard]] std::string publication() const;
    void show(const channel::Publication& next);
    void withdraw_publication();
    /// Returns false unless the change describes the head, and is later than the one that is there.
    bool record(const channel::Change& next, std::string_view bytes);
    /// The releases beside the current one that a rollback leads to, and that new hosts may have to download.
    [[nodiscard]] std::vector<channel::Sha256> needed_beside() const;
    /// A release that followers should send, because it is the awaited head's or is needed and not here.
    [[nodiscard]] std::optional<channel::Sha256> missing_release() const;
};

}  // namespace shoal::tracker
