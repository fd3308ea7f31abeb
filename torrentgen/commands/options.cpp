#include "torrentgen/commands/options.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <ctime>

#include "common/base/error.hpp"
#include "common/text/text.hpp"

namespace shoal::torrentgen {

std::vector<std::vector<std::string>> to_tiers(const std::vector<std::string>& announce) {
    std::vector<std::vector<std::string>> tiers;
    for (const std::string& text : announce) {
        std::vector<std::string> tier;
        for (const std::string_view url : split_at(text, ','))
            if (!url.empty()) tier.emplace_back(url);
        if (!tier.empty()) tiers.push_back(std::move(tier));
    }
    return tiers;
}

std::optional<std::int64_t> parse_date(const std::string& text) {
    if (text.empty()) return std::nullopt;
    if (text == "now") return std::time(nullptr);
    const auto value = parse_number<std::int64_t>(text);
    if (!value) {
        throw Error(ExitCode::kUsage, "--date " + text, "not a valid date",
                    "use 'now' or a Unix timestamp in seconds");
    }
    return value;
}

void add_list(CLI::App& command, const std::string& name, std::vector<std::string>& target,
              const std::string& type, const std::string& help) {
    command.add_option(name, target, help)->type_name(type)->allow_extra_args(false);
}

void add_threads(CLI::App& command, unsigned& threads) {
    command.add_option("--threads", threads, "Number of hashing threads [one per core]")
        ->type_name("N")
        ->check(CLI::Range(1u, 1024u));
}

void add_torrent(CLI::App& command, std::string& torrent, const std::string& help) {
    command.add_option("torrent", torrent, help + "; - is standard input")->required()->type_name("TORRENT");
}

}  // namespace shoal::torrentgen
