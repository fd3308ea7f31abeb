#include "client/remote/torrent_row.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <nlohmann/json.hpp>
#include <string_view>
#include <unordered_map>

#include "common/base/error.hpp"
#include "common/text/units.hpp"

namespace shoal::remote {

using nlohmann::json;

namespace {

/// Walks through the `torrents` of an answer. They are a table, or objects if Transmission is older
/// than 3.00.
class TorrentFields {
  public:
    explicit TorrentFields(const json& torrents) : torrents_(torrents) {
        if (torrents.empty() || !torrents.at(0).is_array()) return;
        for (std::size_t column = 0; const json& name : torrents.at(next_++))
            columns_.emplace(name.get_ref<const std::string&>(), column++);
    }

    bool next() {
        if (next_ == torrents_.size()) return false;
        current_ = &torrents_.at(next_++);
        return true;
    }

    /// Throws json::exception if the field is missing.
    [[nodiscard]] const json& at(std::string_view name) const {
        const auto column = columns_.find(name);
        return column == columns_.end() ? current_->at(name) : current_->at(column->second);
    }

    [[nodiscard]] json optional(std::string_view name, const json& otherwise) const {
        return columns_.contains(name) || current_->contains(name) ? at(name) : otherwise;
    }

  private:
    const json& torrents_;
    std::unordered_map<std::string_view, std::size_t> columns_;
    std::size_t next_ = 0;
    const json* current_ = nullptr;
};

}  // namespace

const std::vector<std::string>& priority_words() {
    static const std::vector<std::string> words{"low", "normal", "high"};
    return words;
}

std::string priority_text(const TorrentRow& row) {
    const int place = std::clamp(row.priority, -1, 1) + 1;
    return priority_words().at(static_cast<std::size_t>(place));
}

json row_fields(RowDetail detail) {
    std::vector<std::string> fields{"id", "name", "labels"};
    if (detail != RowDetail::kTable) fields.emplace_back("hashString");
    if (detail >= RowDetail::kTable)
        fields.insert(fields.end(), {"status", "isFinished", "percentDone", "recheckProgress", "sizeWhenDone",
                                     "leftUntilDone", "rateDownload", "rateUpload", "peersConnected", "eta",
                                     "uploadRatio", "error", "errorString", "addedDate"});
    if (detail >= RowDetail::kUsual)
        fields.insert(fields.end(), {"downloadDir", "downloadedEver", "uploadedEver", "downloadLimit",
                                     "downloadLimited", "uploadLimit", "uploadLimited", "bandwidthPriority"});
    if (detail == RowDetail::kSlow) fields.insert(fields.end(), {"shoalSlow", "shoalWebSeeds"});
    return fields;
}

std::vector<TorrentRow> read_rows(const json& answer, RowDetail detail) {
    std::vector<TorrentRow> rows;
    try {
        TorrentFields torrent(answer.at("torrents"));
        while (torrent.next()) {
            TorrentRow& row = rows.emplace_back();
            row.id = torrent.at("id");
            row.name = torrent.at("name");
            if (detail != RowDetail::kTable) row.hash = torrent.at("hashString");
            row.labels = torrent.at("labels").get<std::vector<std::string>>();
            if (detail == RowDetail::kNames) continue;
            row.status = torrent.at("status");
            row.finished = torrent.at("isFinished");
            row.done = torrent.at("percentDone");
            row.checked = torrent.at("recheckProgress");
            row.size = torrent.at("sizeWhenDone");
            row.left = torrent.at("leftUntilDone");
            row.rate_down = torrent.at("rateDownload");
            row.rate_up = torrent.at("rateUpload");
            row.peers = torrent.at("peersConnected");
            row.eta = torrent.at("eta");
            row.ratio = torrent.at("uploadRatio");
            row.error = torrent.at("error");
            row.error_text = torrent.at("errorString");
            row.added = torrent.optional("addedDate", 0);
            if (detail == RowDetail::kTable) continue;
            row.folder = torrent.at("downloadDir");
            row.downloaded = torrent.at("downloadedEver");
            row.uploaded = torrent.at("uploadedEver");
            if (torrent.at("downloadLimited"))
                row.limit_down = torrent.at("downloadLimit").get<std::uint64_t>() * 1000;
            if (torrent.at("uploadLimited"))
                row.limit_up = torrent.at("uploadLimit").get<std::uint64_t>() * 1000;
            row.priority = torrent.optional("bandwidthPriority", 0);
            if (const json slow = torrent.optional("shoalSlow", nullptr); !slow.is_null()) {
                row.slow_cause = slow.at("cause");
                row.slow_why = slow.at("why");
            }
            for (const json& seed : torrent.optional("shoalWebSeeds", nullptr))
                row.web_seeds.emplace_back(seed.at("url"), seed.at("why").is_null() ? "" : seed.at("why"));
        }
    } catch (const json::exception& error) {
        throw Error(ExitCode::kFailed, "invalid response from the daemon", error.what(),
                    "it may be an incompatible version of Transmission");
    }
    return rows;
}

bool is_replaced(const TorrentRow& row) {
    return row.status == 0 && row.error == 0 && !row.error_text.empty();
}

std::string state_text(const TorrentRow& row) {
    constexpr int kLocalError = 3;
    if (row.error == kLocalError) return "error";
    if (is_replaced(row)) return "replaced";
    switch (row.status) {
        case 0:
            return row.finished ? "finished" : "paused";
        case 1:
            return "check waits";
        case 2:
            return fmt::format("checking {}", percent_text(row.checked));
        case 3:
        case 5:
            return "queued";
        case 4:
            return row.peers == 0 && row.done < 1 ? "no peers" : "downloading";
        case 6:
            return "seeding";
        default:
            return "?";
    }
}

std::string state_label(const TorrentRow& row) {
    const std::string state = state_text(row);
    return state == "check waits" ? "check queued" : state;
}

std::string error_owner(const TorrentRow& row) {
    constexpr int kTrackerWarning = 1;
    constexpr int kTrackerError = 2;
    if (row.error == 0) return {};
    return row.error == kTrackerWarning || row.error == kTrackerError ? "tracker" : "machine";
}

std::string error_text(const TorrentRow& row) {
    if (row.error == 0) return {};
    return (error_owner(row) == "tracker" ? "tracker: " : "local: ") + row.error_text;
}

std::string age_text(const TorrentRow& row, std::int64_t now) {
    constexpr std::int64_t kMinute = 60;
    constexpr std::int64_t kHour = 60 * kMinute;
    constexpr std::int64_t kDay = 24 * kHour;
    if (row.added <= 0) return "-";
    const std::int64_t age = std::max<std::int64_t>(0, now - row.added);
    if (age < kMinute) return fmt::format("{}s", age);
    if (age < kHour) return fmt::format("{}m", age / kMinute);
    if (age < kDay) return fmt::format("{}h", age / kHour);
    return fmt::format("{}d", age / kDay);
}

std::string eta_text(const TorrentRow& row) {
    if (row.left == 0) return "done";
    if (row.eta < 0) return "-";
    return format_duration(std::chrono::seconds(row.eta));
}

std::string ratio_text(const TorrentRow& row) {
    return row.ratio < 0 ? "-" : fmt::format("{:.2f}", row.ratio);
}

std::string rate_text(std::uint64_t bytes_per_second) {
    return bytes_per_second == 0 ? "-" : format_rate(static_cast<double>(bytes_per_second));
}

std::string percent_text(double fraction) {
    // Rounded down: 100 % is complete and nothing less is.
    return fmt::format("{}%", static_cast<int>(std::floor(fraction * 100)));
}

}  // namespace shoal::remote
