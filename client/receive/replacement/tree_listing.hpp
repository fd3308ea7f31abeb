#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "client/receive/update/directories.hpp"
#include "manifest/chmod_rules.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

using manifest::kSentModeBits;

struct ListedEntry {
    mode_t type = 0;  ///< S_IFREG, S_IFDIR or S_IFLNK
    mode_t mode = 0;  ///< within kSentModeBits
    std::int64_t modified_ns = 0;
    std::size_t number = 0;  ///< its position in the listing
};

/// Every path of some content, with parents before their entries. The root has the empty path.
using TreeListing = std::map<std::string, ListedEntry, std::less<>>;

/// Fills in only the types and numbers, because a manifest has no modes or times.
TreeListing list_tree(const manifest::Manifest& manifest);

/// Finds entries in constant time while they are asked for in order.
class ListingCursor {
  public:
    explicit ListingCursor(const TreeListing& listing) : listing_(listing), next_(listing.begin()) {}
    /// Returns null if the path is not listed.
    const ListedEntry* find(std::string_view path) {
        if (next_ == listing_.end() || next_->first != path) next_ = listing_.find(path);
        return next_ == listing_.end() ? nullptr : &(next_++)->second;
    }

  private:
    const TreeListing& listing_;
    TreeListing::const_iterator next_;
};

/// Writes ten bytes for each entry, in order: its mode and its time, both little-endian.
std::string encode_attributes(const TreeListing& listing);
/// Throws Error (kFailed) if `bytes` has another number of entries.
void decode_attributes(std::string_view bytes, TreeListing& listing);

}  // namespace shoal::client
