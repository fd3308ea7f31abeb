#pragma once

#include <span>
#include <string>
#include <string_view>

#include "tracker/model/record.hpp"

/// The fields of a HostRecord that host_value() lacks: interval, permille, rate, checked_at and digest. Older
/// trackers refuse a longer host_value(), so these are stored beside it, where those trackers do not look.
namespace shoal::tracker::shared {

std::string host_details_bytes(std::span<const HostRecord> hosts);
/// Adds the details to the same hosts, in the same order. Details that are missing, invalid or belong to
/// another report of the host are ignored.
void add_host_details(std::string_view bytes, std::span<HostRecord> hosts);

}  // namespace shoal::tracker::shared
