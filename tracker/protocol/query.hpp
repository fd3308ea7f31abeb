#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace shoal::tracker {

/// Walks over the pairs of a URL's query. Values are decoded on demand: most parameters of an announce need
/// no decoding at all.
class Query {
  public:
    explicit Query(std::string_view text) : rest_(text) {}

    /// The next pair, still escaped; false at the end. A parameter without '=' has an empty value.
    bool next(std::string_view& name, std::string_view& value);

  private:
    std::string_view rest_;
};

/// %XX and '+' decoded into `out`, replacing what it held. False where an escape is cut off or no hex number.
bool unescape(std::string_view escaped, std::string& out);

/// `/announce`, `/announce/KEY` or `/KEY/announce`, and the same with `scrape`. From the last form clients
/// derive the scrape URL (BEP 48: it is the announce URL with the last part's `announce` replaced). `/api` is
/// never a key.
struct TrackerPath {
    enum class What { kOther, kAnnounce, kScrape };
    What what = What::kOther;
    std::string_view key;  ///< empty: none
};

/// @param path  of a URL, or the request string of a UDP announce (BEP 41), whose query is passed over
TrackerPath parse_tracker_path(std::string_view path);

}  // namespace shoal::tracker
