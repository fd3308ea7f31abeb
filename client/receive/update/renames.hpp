#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace shoal::client {

/// Renames that can be undone, also in read-only directories. The functions that return an int return 0 or
/// errno.
class Renames {
  public:
    enum class Kind {
        kToPrivateName,  ///< no other program can take `to`
        kSameInode,      ///< the same, but it fails for a directory that would have to move entry by entry
        kToFreeName,
        kExchange
    };

    int run(Kind kind, const std::filesystem::path& from, const std::filesystem::path& to);
    /// Gives `incoming` the name `live`, in one step where names can be exchanged. What had that name moves
    /// to the private name `old`.
    int replace(const std::filesystem::path& incoming, const std::filesystem::path& live,
                const std::filesystem::path& old, Kind to_old = Kind::kToPrivateName);

    [[nodiscard]] std::size_t count() const { return undo_.size(); }
    /// Stops at the first failure, so that no old entry reaches the staging directory, which is deleted
    /// unread. Returns whether all were undone.
    bool undo();

  private:
    struct Step {
        Kind kind;
        std::string from;
        std::string to;
    };
    std::vector<Step> undo_;
};

}  // namespace shoal::client
