#include "client/channels/tracker_api/rollout_waves.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <functional>
#include <iterator>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <utility>

#include "client/channels/tracker_api/tracker_json.hpp"
#include "common/base/error.hpp"
#include "common/text/hex.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::client {
namespace {

constexpr std::string_view kLabel = "label=";
constexpr double kPercent = 100;

/// "2.5%" -> 2.5; "3" is none with a '%'.
std::optional<double> number_of(std::string_view text) {
    double value = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (error != std::errc{} || end != text.data() + text.size() || !std::isfinite(value) || value < 0)
        return std::nullopt;
    return value;
}

std::optional<double> percent_of(std::string_view text) {
    if (!text.ends_with('%')) return std::nullopt;
    text.remove_suffix(1);
    const auto value = number_of(text);
    return value && *value <= kPercent ? value : std::nullopt;
}

Error no_wave(const std::string& word, std::string_view why) {
    return {ExitCode::kUsage, "--waves " + word, why, "write it like label=canary,10%,100%"};
}

void add_label(channel::Wave& wave, const std::string& word) {
    std::string label = word.substr(kLabel.size());
    if (const std::string problem = channel::label_problem(label); !problem.empty())
        throw no_wave(word, problem);
    wave.labels.push_back(std::move(label));
    std::sort(wave.labels.begin(), wave.labels.end());
    wave.labels.erase(std::unique(wave.labels.begin(), wave.labels.end()), wave.labels.end());
    if (wave.labels.size() > channel::kMostLabels)
        throw no_wave(word, fmt::format("there are more than {} labels", channel::kMostLabels));
}

/// Since 1970, within what sums can bear.
std::int64_t seconds_of(const nlohmann::json& from, const char* name, std::int64_t without) {
    constexpr std::int64_t kLast = std::int64_t{1} << 40;
    return std::clamp<std::int64_t>(from.value(name, without), 0, kLast);
}

/// The release that its state is about, whether it uses that or not.
bool has_fetched(const HostStatus& host) {
    return host.state == "fetched" || host.state == "switched" || host.state == "healthy" ||
           host.state == "behind";
}

}  // namespace

std::vector<HostStatus> read_hosts(const std::string& answer, std::int64_t now) {
    return read_tracker_json("the tracker", [&] {
        const auto read = parse_json(answer);
        const std::int64_t behind = now - seconds_of(read, "now", now);
        std::vector<HostStatus> hosts;
        for (const auto& one : read.at("hosts")) {
            HostStatus host;
            host.id = one.value("host", "");
            host.name = one.value("name", "");
            host.labels = one.value("labels", std::vector<std::string>());
            host.state = one.value("release_state", one.value("state", ""));
            host.why = one.value("why", "");
            host.newest = one.value("newest", std::int64_t{0});
            host.sequence = one.value("sequence", std::int64_t{0});
            host.seen_at = seconds_of(one, "seen_at", 0) + behind;
            host.current = one.value("current", std::int64_t{0});
            host.digest = from_hex<std::tuple_size_v<channel::Sha256>>(one.value("digest", ""));
            if (one.contains("checked_at")) host.checked_at = seconds_of(one, "checked_at", 0) + behind;
            host.pinned = one.value("pinned", false);
            hosts.push_back(std::move(host));
        }
        return hosts;
    });
}

std::vector<channel::Wave> parse_waves(const std::string& text) {
    std::vector<channel::Wave> waves;
    channel::Wave wave;
    for (std::size_t begin = 0; begin <= text.size();) {
        const std::size_t end = std::min(text.find(',', begin), text.size());
        const std::string word = text.substr(begin, end - begin);
        begin = end + 1;
        if (word.starts_with(kLabel)) {
            add_label(wave, word);
        } else if (const auto percent = percent_of(word)) {
            const auto share =
                static_cast<std::int64_t>(std::lround(*percent / kPercent * channel::kBuckets));
            if (share <= wave.share) throw no_wave(word, "is not more than the wave before it");
            wave.share = share;
        } else {
            throw no_wave(word, "is neither a label nor a share of the hosts");
        }
        waves.push_back(wave);
    }
    if (waves.back().share != channel::kBuckets) {
        wave.share = channel::kBuckets;
        waves.push_back(wave);
    }
    return waves;
}

std::vector<channel::Wave> widen_to_hosts(std::vector<channel::Wave> waves,
                                          const std::vector<HostStatus>& hosts, std::string_view channel) {
    std::int64_t asked = 0;
    std::int64_t share = 0;
    for (channel::Wave& wave : waves) {
        if (std::exchange(asked, wave.share) != wave.share) {
            std::int64_t first = channel::kBuckets;
            for (const HostStatus& host : hosts)
                if (!host.is_silent() && !channel::is_in({0, wave.labels, {}}, channel, host.id, host.labels))
                    first = std::min(first, channel::bucket_of(channel, host.id));
            share = std::max({share, asked, first == channel::kBuckets ? 0 : first + 1});
        }
        wave.share = share;
    }
    return waves;
}

WaveProgress progress_of(const std::vector<HostStatus>& hosts, const channel::Wave& wave,
                         std::string_view channel, const channel::ReleaseName& release, std::int64_t sequence,
                         std::int64_t since, bool returns) {
    WaveProgress progress;
    const bool staged = channel::is_for_nobody(wave);
    std::set<std::string> unused(wave.labels.begin(), wave.labels.end());
    for (const HostStatus& host : hosts) {
        if (!staged && !channel::is_in(wave, channel, host.id, host.labels)) continue;
        if (host.pinned) {
            progress.pinned.push_back(host);
            continue;
        }
        bool labelled = false;
        for (const std::string& label : host.labels) {
            labelled |= std::binary_search(wave.labels.begin(), wave.labels.end(), label);
            unused.erase(label);
        }
        const bool has_switched =
            release.number != 0 && host.current == release.number && (!returns || host.sequence >= sequence);
        if (host.seen_at < since && !labelled && !has_switched) {
            progress.skipped.push_back(host);
            continue;
        }
        ++progress.hosts;
        const bool of_it = host.sequence >= sequence && host.reports_on(release);
        if (of_it && (staged ? has_fetched(host) : host.state == "healthy"))
            progress.healthy.push_back(host);
        else if (of_it && host.state == "failed")
            progress.failed.push_back(host);
        else
            progress.missing.push_back(host);
    }
    // A wave must not pass because its hosts were removed from the list.
    for (const std::string& label : unused) {
        HostStatus& absent = progress.missing.emplace_back();
        absent.name = "label " + label;
        absent.state = "silent";
        absent.why = "no host has it any more";
        ++progress.hosts;
    }
    return progress;
}

void require_reports_since(WaveProgress& progress, std::int64_t at) {
    const auto unconfirmed =
        std::stable_partition(progress.healthy.begin(), progress.healthy.end(), [&](const HostStatus& host) {
            return host.seen_at >= at && (host.checked_at == 0 || host.checked_at >= at);
        });
    for (auto host = unconfirmed; host != progress.healthy.end(); ++host) {
        host->why = host->seen_at < at ? "no report since the end of the soak"
                                       : "no health check since the end of the soak";
        progress.missing.push_back(std::move(*host));
    }
    progress.healthy.erase(unconfirmed, progress.healthy.end());
}

void apply_max_unavailable(WaveProgress& progress, const channel::Wave& wave, const FailureLimit& limit) {
    std::vector<HostStatus>& missing = progress.missing;
    std::vector<HostStatus>& skipped = progress.skipped;
    const std::size_t all = progress.hosts + skipped.size();
    const auto has_healthy_host = [&](const std::string& label) {
        return std::ranges::any_of(progress.healthy, [&](const HostStatus& host) {
            return std::ranges::count(host.labels, label) > 0;
        });
    };
    const auto silent = static_cast<std::size_t>(std::ranges::count_if(missing, &HostStatus::is_silent));
    if (silent < progress.hosts && !limit.exceeded(silent, all) &&
        std::ranges::all_of(wave.labels, has_healthy_host)) {
        std::ranges::copy_if(missing, std::back_inserter(skipped), &HostStatus::is_silent);
        std::erase_if(missing, std::mem_fn(&HostStatus::is_silent));
    }
    if (2 * skipped.size() > all && limit.exceeded(skipped.size(), all))
        std::ranges::move(std::exchange(skipped, {}), std::back_inserter(missing));
    progress.hosts = all - skipped.size();
}

FailureLimit::FailureLimit(const std::string& text, std::string_view option) {
    const auto percent = percent_of(text);
    const auto number = percent ? percent : number_of(text);
    if (!number)
        throw Error(ExitCode::kUsage, fmt::format("{} {}", option, text),
                    "is neither a share nor a number of hosts", "write it like 1% or 3");
    most_ = *number;
    share_ = percent.has_value();
}

bool FailureLimit::exceeded(std::size_t failed, std::size_t hosts) const {
    const auto count = static_cast<double>(failed);
    return share_ ? count * kPercent > most_ * static_cast<double>(hosts) : count > most_;
}

}  // namespace shoal::client
