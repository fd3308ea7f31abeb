#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

/// Command line texts that several commands read alike.
namespace CLI {
class App;
}

namespace shoal::torrentgen {

/// One --announce is one tier; commas separate the trackers of a tier (BEP 12).
std::vector<std::vector<std::string>> to_tiers(const std::vector<std::string>& announce);

/// "now" or seconds since 1970; nothing for no text. Throws Error (kUsage).
std::optional<std::int64_t> parse_date(const std::string& text);

/// An option that may be repeated, with one value each time.
void add_list(CLI::App& command, const std::string& name, std::vector<std::string>& target,
              const std::string& type, const std::string& help);
void add_threads(CLI::App& command, unsigned& threads);
/// The argument TORRENT.
void add_torrent(CLI::App& command, std::string& torrent, const std::string& help);

}  // namespace shoal::torrentgen
