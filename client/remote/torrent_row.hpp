#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <utility>
#include <vector>

namespace shoal::remote {

/// A torrent as the remote commands show it. Bytes, and bytes a second.
struct TorrentRow {
    std::string host;  ///< whose daemon; empty where only one was asked
    std::int64_t id = 0;
    std::string name;
    std::string hash;
    std::string folder;
    int status = 0;
    bool finished = false;
    double done = 0;  ///< 0 to 1
    double checked = 0;
    std::uint64_t size = 0;
    std::uint64_t left = 0;
    std::uint64_t downloaded = 0;
    std::uint64_t uploaded = 0;
    std::uint64_t rate_down = 0;
    std::uint64_t rate_up = 0;
    std::uint64_t limit_down = 0;  ///< 0: none
    std::uint64_t limit_up = 0;
    int peers = 0;
    std::int64_t eta = -1;   ///< seconds; negative: not known
    double ratio = 0;        ///< negative: nothing received
    int error = 0;           ///< 1 a tracker's warning, 2 a tracker's refusal, 3 this machine's
    std::string error_text;  ///< also of one that was replaced
    std::int64_t added = 0;  ///< seconds since 1970
    int priority = 0;        ///< -1 low, 1 high: see priority_words()
    std::vector<std::string> labels;
    std::string slow_cause;  ///< what sets its pace; empty: nothing, or it was not asked for
    std::string slow_why;
    /// Its web seeds with why they fail, empty where they do not; only where it was asked for.
    std::vector<std::pair<std::string, std::string>> web_seeds;
    /// After a start: the first of the existing files that it replaces if they differ, and their number.
    std::vector<std::string> replacing;
    std::size_t replacing_count = 0;
    std::string result;  ///< of a change: "paused"
    std::string kept;    ///< after a removal with its content: why that may still be there
};

using Rows = std::vector<TorrentRow>;

/// "low", "normal" and "high", for the priorities -1, 0 and 1.
const std::vector<std::string>& priority_words();
std::string priority_text(const TorrentRow& row);

/// Which members of a row are filled.
enum class RowDetail {
    kNames,  ///< id, name, hash and labels
    kTable,  ///< what a table shows, and what filters and orders need
    kUsual,
    kSlow,  ///< also why it is slow, which takes the daemon longer
};

/// The `fields` of a torrent-get.
nlohmann::json row_fields(RowDetail detail);
/// From the arguments of torrent-get's answer. Throws Error (kFailed).
std::vector<TorrentRow> read_rows(const nlohmann::json& answer, RowDetail detail = RowDetail::kUsual);

/// Has another torrent taken its place over, as somebody wished? Its text says which one.
bool is_replaced(const TorrentRow& row);
/// Not so for a magnet link without metadata, although nothing is left of it either.
inline bool is_complete(const TorrentRow& row) {
    return row.left == 0 && row.done >= 1;
}
/// The `state` of the JSON output.
std::string state_text(const TorrentRow& row);
/// The state as tables show it.
std::string state_label(const TorrentRow& row);
/// Whose error it shows: "tracker" or "machine"; empty for none.
std::string error_owner(const TorrentRow& row);
/// The error with whose it is: "tracker: ..."; empty for none.
std::string error_text(const TorrentRow& row);
/// How long the daemon has it, in the largest unit: "45s", "12m", "5h", "3d". @param now  seconds since 1970
std::string age_text(const TorrentRow& row, std::int64_t now);
std::string eta_text(const TorrentRow& row);
std::string ratio_text(const TorrentRow& row);
/// "12.3 MB/s", and nothing for 0.
std::string rate_text(std::uint64_t bytes_per_second);
std::string percent_text(double fraction);

}  // namespace shoal::remote
