#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "channel/minisign.hpp"
#include "channel/wave.hpp"

namespace shoal::daemon {

/// A release that is on this machine, or on its way.
struct LocalRelease {
    channel::ReleaseName name;
    std::string hash;       ///< its torrent's, as Engine::find() takes it
    std::string publisher;  ///< name of the key that has signed it; empty: an older daemon did not note it
    std::string folder;     ///< its own, below the channel's: "43"
    std::string root;       ///< of its content, below the channel's folder: "43/today"
    bool single_file = false;
    bool complete = false;  ///< all of it is on the disk, read-only
    bool healthy = false;   ///< it was the current one, and those who use it were told and said yes
    bool adopted = false;   ///< found on the disk without a record: its content is verified before it is used
    std::int64_t used_at = 0;                   ///< grows with each switch; 0: it never was the current one
    std::optional<channel::Sha256> previous{};  ///< see channel::Release
    /// The signed release and its signature, for a tracker that has lost them; empty: an older daemon has not
    /// noted them.
    std::string signed_bytes{};
    std::string signature{};
    std::vector<std::string> files{};  ///< globs for the part that it has; empty: all
    /// The host now takes another part of this release, which has got its name. This one has another digest.
    bool superseded = false;

    /// In its folder: what its pieces hold of the files that it does not take.
    [[nodiscard]] std::string parts_file() const { return "." + hash + ".parts"; }
    /// Where `current` leads: to the folder with the files, whatever the content is called.
    [[nodiscard]] const std::string& target() const { return single_file ? folder : root; }
};

/// The releases of one channel on this machine. Two of them may have the same content, and then share a
/// folder. Its functions are the questions that a follower asks of this list.
class LocalReleases {
  public:
    [[nodiscard]] const std::vector<LocalRelease>& all() const { return all_; }
    LocalRelease& add(LocalRelease release) { return all_.emplace_back(std::move(release)); }
    /// The entry of a release; a new one where there is none. Another release with the same torrent shares
    /// its folder.
    /// @param folder  tells the name of a new one
    LocalRelease& enter(const channel::ReleaseName& name, const std::string& hash,
                        const std::function<std::string()>& folder,
                        const std::vector<std::string>& files = {});
    void remove(const channel::ReleaseName& name);

    /// Null where it is not here.
    [[nodiscard]] LocalRelease* find(const channel::ReleaseName& name);
    [[nodiscard]] const LocalRelease* find(const channel::ReleaseName& name) const;
    [[nodiscard]] const LocalRelease* with_digest(const channel::Sha256& digest) const;
    /// Of those that `fits`, the one that was switched to last; null where there is none.
    [[nodiscard]] const LocalRelease* last_of(const std::function<bool(const LocalRelease&)>& fits) const;
    /// The last healthy one but `other`, and but those of a publisher who is none any more.
    /// @param max_number  later releases are left out
    [[nodiscard]] const LocalRelease* last_healthy(const channel::ReleaseName& other,
                                                   const std::vector<channel::PublicKey>& publishers,
                                                   std::int64_t max_number = INT64_MAX) const;
    [[nodiscard]] bool shares_folder(const LocalRelease& release) const;

    void use(LocalRelease& release);
    /// The content in this folder is not complete any more.
    void doubt(std::string_view folder);

    /// Returns the releases that may go so that at most `keep` complete ones stay, the least useful first:
    /// unfinished ones, those that were never healthy here, those that no rollback leads to, and then the
    /// oldest. `current` and the wanted ones stay. So does the most useful earlier one, unless `keep` is 0
    /// and `current` is healthy.
    [[nodiscard]] std::vector<channel::ReleaseName> spare(
        std::size_t keep, const LocalRelease* current,
        const std::function<bool(const channel::ReleaseName&)>& wanted) const;

  private:
    std::vector<LocalRelease> all_;  ///< in the order in which they came
};

}  // namespace shoal::daemon
