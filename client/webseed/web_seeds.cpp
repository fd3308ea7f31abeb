#include "client/webseed/web_seeds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/error.hpp"
#include "manifest/edit.hpp"

namespace shoal::client {

using namespace std::chrono_literals;

namespace {

constexpr auto kLookAgainAfter = 15s;

}  // namespace

std::string asked_at_once(const manifest::Manifest& manifest, const std::string& bytes) {
    if (manifest.single_file || manifest.web_seeds.empty()) return bytes;
    manifest::EditOptions none;
    none.web_seeds.emplace();
    return manifest::edit_manifest(bytes, manifest.name, none);
}

WebSeeds::WebSeeds(Swarm& swarm, TorrentId torrent, WebSeedProber& prober, const manifest::Manifest& manifest,
                   const std::string& manifest_bytes, OnFailure on_failure, TimePoint now)
    : swarm_(swarm),
      torrent_(torrent),
      prober_(prober),
      on_failure_(std::move(on_failure)),
      manifest_(std::make_shared<const std::string>(manifest_bytes)),
      single_file_(manifest.single_file) {
    if (!single_file_) swarm_.remove_web_seeds(torrent_);
    for (const std::string& url : manifest.web_seeds) {
        const bool is_new = seeds_.insert({url, {.asked = single_file_ ? url : "", .probed_at = now}}).second;
        if (is_new) probe(url);
    }
}

void WebSeeds::probe(const std::string& url, std::optional<std::uint32_t> piece) {
    // The first of the same probes may have begun before the reason for this one.
    if (std::ranges::count_if(probes_,
                              [&](const Probe& one) { return one.url == url && one.piece == piece; }) > 1)
        return;
    const auto task = std::make_shared<std::packaged_task<webseed::Finding()>>(
        [url, piece, manifest = manifest_, &rules = prober_.rules, stop = stop_.get_token()] {
            try {
                return webseed::look_at(url, *manifest, piece, rules, [&] { return stop.stop_requested(); });
            } catch (const Error& error) {
                return webseed::Finding{webseed::Finding::State::kUnclear, error.what(), "", url};
            }
        });
    probes_.push_back({url, piece, task->get_future()});
    prober_.thread.add([task, stop = stop_.get_token()] {
        if (!stop.stop_requested()) (*task)();
    });
}

void WebSeeds::poll() {
    while (!probes_.empty() && probes_.front().finding.wait_for(0s) == std::future_status::ready) {
        Probe ended = std::move(probes_.front());
        probes_.pop_front();
        take(ended.url, ended.finding.get());
    }
}

void WebSeeds::ask_anew(const Seed& seed) {
    for (const std::string& url : std::exchange(redirects_, {})) swarm_.remove_web_seed(torrent_, url);
    swarm_.remove_web_seed(torrent_, seed.asked);
    swarm_.add_web_seed(torrent_, seed.asked);
}

void WebSeeds::failed(const std::string& url, const std::string& why, TimePoint now) {
    const bool ours =
        std::any_of(seeds_.begin(), seeds_.end(), [&](const auto& one) { return one.second.asked == url; });
    if (!ours) redirects_.insert(url);
    // A single file's URL may have got its name at the end, and a folder's be the one that it moved to.
    for (auto& [known, seed] : seeds_) {
        if (!url.starts_with(known) && (seed.asked.empty() || !url.starts_with(seed.asked))) continue;
        seed.swarms_words = why;
        seed.probed_at = now;
        probe(known);
    }
}

void WebSeeds::piece_rejected(std::uint32_t piece) {
    constexpr std::size_t kMostCompared = 16;
    if (compared_.size() >= kMostCompared || !compared_.insert(piece).second) return;
    for (const auto& [url, seed] : seeds_)
        if (!seed.asked.empty()) probe(url, piece);
}

void WebSeeds::take(const std::string& url, webseed::Finding finding) {
    Seed& seed = seeds_.at(url);
    const std::string swarms_words = std::exchange(seed.swarms_words, {});
    const bool starving = std::exchange(seed.starving, false);
    if (!finding.bad() && !swarms_words.empty()) {
        finding.state = webseed::Finding::State::kBad;
        finding.why = "failed: " + swarms_words;
    }
    if (seed.wrong_bytes && !finding.wrong_bytes) return;
    seed.wrong_bytes = seed.wrong_bytes || finding.wrong_bytes;
    if (!finding.bad()) {
        seed.why.clear();
        // Who is asked already, and gives something, stays as it is.
        if (starving && !seed.asked.empty()) ask_anew(seed);
        if (finding.url.empty() || seed.asked == finding.url) return;
        if (single_file_ && !seed.asked.empty()) return;
        if (!seed.asked.empty()) swarm_.remove_web_seed(torrent_, seed.asked);
        seed.asked = finding.url;
        swarm_.add_web_seed(torrent_, seed.asked);
        return;
    }
    seed.why = finding.why;
    // Without what comes behind the colon: the piece, or the system's words.
    if (told_.insert({url, finding.why.substr(0, finding.why.find(':'))}).second) on_failure_(url, finding);
}

void WebSeeds::tick(TimePoint now, bool starving) {
    for (auto& [url, seed] : seeds_) {
        if (!starving && !seed.asked.empty()) continue;
        if (now - seed.probed_at < kLookAgainAfter) continue;
        seed.starving = starving;
        seed.probed_at = now;
        probe(url);
    }
}

std::map<std::string, std::string> WebSeeds::failures() const {
    std::map<std::string, std::string> all;
    for (const auto& [url, seed] : seeds_)
        if (!seed.why.empty()) all[url] = seed.why;
    return all;
}

std::string WebSeeds::failures_text() const {
    std::string text;
    for (const auto& [url, why] : failures())
        text += fmt::format("{}web seed {} {}", text.empty() ? "" : "; ", url, why);
    return text;
}

}  // namespace shoal::client
