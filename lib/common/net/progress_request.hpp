#pragma once

#include <string_view>

/// How shoal-tracker asks shoal's hosts for progress reports: as the `warning message` of an HTTP announce,
/// which is the only text of an answer that libtorrent passes on. No other tracker therefore gets a report.
namespace shoal::progress_request {

/// Report until the download ends. A zone's message (zone_tag::kSiteMessage) means the same.
inline constexpr std::string_view kProgress = "report progress";
/// The same, but report once even if the torrent is complete: the tracker lacks its name and size.
inline constexpr std::string_view kDescription = "report torrent";

/// A request to the announce URL whose query ends with this is a report.
inline constexpr std::string_view kQuerySuffix = "&progress";

}  // namespace shoal::progress_request
