#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "client/content/file_selection.hpp"

namespace shoal::client {

/// Where a torrent's content belongs and how far it has come. The daemon stores this value. Only a
/// Destination changes its state.
class DestinationRecord {
  public:
    std::string folder;  ///< absolute
    std::string name;
    std::string hash;                       ///< the info-hash in hex, which names the staging directory
    std::string reuse;                      ///< an older version that is still to be reused; empty: none
    bool keep_old = false;                  ///< replaced content becomes NAME.old
    std::vector<std::int8_t> file_choices;  ///< see Swarm::choose_files; empty: all files

    /// The state as the daemon's stored format spells it.
    struct Stored {
        bool staged = false;
        bool replaces = false;
        bool foreign = false;
        bool displaced = false;
        std::vector<bool> placed{};
        bool repairs = false;  ///< never together with `replaces`, which makes older programs delete files
    };
    [[nodiscard]] Stored stored() const {
        return {is_staged(), permission_ == Permission::kReplace, is_unverified(), is_displaced(), placed_,
                is_repair()};
    }
    void restore(const Stored& stored) {
        state_ = stored.foreign ? State::kUnverified : State::kOwned;
        if (stored.staged) state_ = State::kStaged;
        if (stored.displaced) state_ = State::kDisplaced;
        permission_ = stored.repairs ? Permission::kRepair : Permission::kNone;
        if (stored.replaces) permission_ = Permission::kReplace;
        placed_ = stored.placed;
    }

    [[nodiscard]] bool is_staged() const { return state_ == State::kStaged; }
    [[nodiscard]] bool is_unverified() const { return state_ == State::kUnverified; }
    [[nodiscard]] bool is_owned() const { return state_ == State::kOwned; }
    [[nodiscard]] bool is_displaced() const { return state_ == State::kDisplaced; }
    /// The user has permitted the next delivery to replace other content.
    [[nodiscard]] bool may_replace() const { return permission_ != Permission::kNone; }
    /// That permission covers only the files that a torrent lists.
    [[nodiscard]] bool is_repair() const { return permission_ == Permission::kRepair; }

    // Files are numbered without padding.
    [[nodiscard]] bool wants(std::size_t file) const {
        return file >= file_choices.size() || file_choices[file] != kUnwanted;
    }
    [[nodiscard]] bool wants_all() const { return std::ranges::count(file_choices, kUnwanted) == 0; }
    /// Only some files were delivered. The others are downloaded to the staging directory if they are wanted.
    [[nodiscard]] bool is_partial() const { return !placed_.empty(); }
    [[nodiscard]] bool is_placed(std::size_t file) const {
        return !is_staged() && (placed_.empty() || (file < placed_.size() && placed_[file]));
    }
    [[nodiscard]] bool awaits_files() const {
        for (std::size_t file = 0; !is_staged() && file < placed_.size(); ++file)
            if (wants(file) && !placed_[file]) return true;
        return false;
    }
    [[nodiscard]] bool needs_delivery() const { return is_staged() || awaits_files(); }

  private:
    friend class Destination;

    enum class State : std::uint8_t {
        kStaged,      ///< the content is being downloaded to the staging directory
        kOwned,       ///< the final path has this torrent's content
        kUnverified,  ///< the final path has content that must not be changed, and may be the user's
        kDisplaced,   ///< another torrent has replaced the content
    };

    enum class Permission : std::uint8_t { kNone, kRepair, kReplace };

    State state_ = State::kOwned;
    Permission permission_ = Permission::kNone;
    std::vector<bool> placed_;  ///< the files at the final path; empty: all
};

}  // namespace shoal::client
