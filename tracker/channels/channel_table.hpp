#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "channel/publication.hpp"
#include "channel/ratchet.hpp"
#include "channel/root.hpp"
#include "common/base/mutex.hpp"
#include "manifest/ceiling.hpp"
#include "tracker/channels/channel_view.hpp"
#include "tracker/model/change_source.hpp"

namespace shoal::tracker {

inline constexpr std::size_t kMaxReleaseManifestBytes = manifest::kMaxManifestBytes;

/// What became of a root or a publication that was sent.
struct ChannelAnswer {
    enum class Outcome {
        kTaken,
        kKnown,     ///< the same bytes are there already
        kUnknown,   ///< there is no such channel
        kBehind,    ///< another one was there first: who sent it has to look again
        kRefused,   ///< a publication's form, a signature, a key, an expiry, a manifest of another release
        kMalformed  ///< what should be a root is none
    };
    Outcome outcome = Outcome::kTaken;
    std::string why;  ///< for people; empty where it was taken or known
};

/// Channels by their names. It hands on what it was given and believes nobody: a root once it is there is
/// only replaced by its successor, a publication must be signed by the root's keys, and sequences only go up.
/// Thread-safe.
class ChannelTable final : public ChangeSource {
  public:
    /// @param most  channels
    explicit ChannelTable(std::size_t most = 1000) : most_(most) {}

    /// A new channel, of which the caller vouches for the root, or the next root of one that is there. A
    /// publication that the new root's keys have not signed is dropped. The root before the oldest one that
    /// is there is taken too, for who knows that one.
    /// @param file  the content of a `.channel` file
    ChannelAnswer put_root(std::string_view file);
    /// The next release, or an older one again.
    ChannelAnswer publish(std::string_view name, std::string_view publication, channel::UnixSeconds now);
    /// The same with a head alone, of a release that is here.
    ChannelAnswer point(std::string_view name, std::string_view head, channel::UnixSeconds now);
    /// A release that no head names yet, kept for one that does: a channel::Package.
    /// @param published_at  of one that another tracker tells of; 0: no head has named it there either
    ChannelAnswer offer(std::string_view name, std::string_view package,
                        channel::UnixSeconds published_at = 0);
    /// Takes a head that a follower has, for a tracker that was restored or has lost its database. If its
    /// release is not here, the older publication is withdrawn until complete() gets that release.
    ChannelAnswer recover(std::string_view name, std::string_view head);
    /// Takes the channel::Package of ChannelView::missing_release(), and no other.
    ChannelAnswer complete(std::string_view name, std::string_view package, channel::UnixSeconds now);
    /// Takes the signed channel::Change of the current head. An outdated one counts as known.
    ChannelAnswer record_change(std::string_view name, std::string_view change);
    /// False where there is none.
    bool remove(std::string_view name);

    [[nodiscard]] std::optional<ChannelView> find(std::string_view name) const;
    [[nodiscard]] std::vector<ChannelView> all() const;  ///< by name
    /// Returns the names of the channels whose roots have a rule for one of these labels.
    [[nodiscard]] std::vector<std::string> assigned_to(const std::vector<std::string>& labels) const;

    /// Of another tracker's channel: a new one, or what is newer in it. Where this one's is newer it is told
    /// again. Throws Error for a record that is damaged.
    /// @return whether anything is new here
    bool merge(const ChannelRecord& record, const std::vector<ReleaseRecord>& releases);

    void take_changes(Changes& changes) override;
    /// Everything counts as changed: for a store that lost it.
    void touch_all();
    /// Before any request. Throws Error for a record that is damaged.
    void restore(const ChannelRecord& record);
    /// Of a channel that was restored.
    void restore(const ReleaseRecord& record);

  private:
    struct Entry {
        ChannelView view;
        channel::SignedRoot root;
        std::string ratchet;  ///< its state
    };

    /// Throws Error for a damaged release.
    /// @return nothing if the head's release is not here
    std::optional<ChannelAnswer> point_to_kept(Entry& entry, const channel::SignedHead& head,
                                               channel::UnixSeconds now) SHOAL_REQUIRES(mutex_);
    ChannelAnswer take_publication(Entry& entry, const channel::Publication& publication,
                                   channel::UnixSeconds now) SHOAL_REQUIRES(mutex_);
    /// False where it is not the one that the oldest root there follows.
    bool put_before_the_oldest(Entry& entry, const channel::SignedRoot& root, std::string_view file)
        SHOAL_REQUIRES(mutex_);
    /// Counts it and its releases as changed.
    void touch(const std::string& name) SHOAL_REQUIRES(mutex_);
    /// What the root's keys have not signed.
    void drop_foreign_releases(Entry& entry, const channel::Root& root) SHOAL_REQUIRES(mutex_);
    void keep(Entry& entry, const channel::Publication& publication, channel::UnixSeconds now)
        SHOAL_REQUIRES(mutex_);
    /// The oldest releases, where they are more than followers keep.
    /// @param needed  these stay
    void drop_old_releases(Entry& entry, const std::vector<channel::Sha256>& needed) SHOAL_REQUIRES(mutex_);

    mutable Mutex mutex_;
    std::map<std::string, Entry, std::less<>> entries_ SHOAL_GUARDED_BY(mutex_);
    std::set<std::string, std::less<>> changed_ SHOAL_GUARDED_BY(mutex_);
    std::set<std::pair<std::string, channel::Sha256>> changed_releases_ SHOAL_GUARDED_BY(mutex_);
    std::size_t most_;
};

}  // namespace shoal::tracker
