#include "client/output/report.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <nlohmann/json.hpp>

#include "client/output/print.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

using namespace std::chrono_literals;
using Json = nlohmann::ordered_json;

constexpr int kBarWidth = 20;

/// What is done stays done where nobody reads of it any more: fmt::print would throw.
void say(const std::string& text) {
    [[maybe_unused]] const std::size_t written = std::fwrite(text.data(), 1, text.size(), stdout);
    std::fflush(stdout);
}

void print(const Json& object) {
    // A name that is not UTF-8 must not end the program.
    say(dump_json(object) + "\n");
}

/// @param fields  follow the name and the info-hash
Json event(std::string_view name, const ContentFacts& content, const Json& fields = Json::object()) {
    Json object = {{"event", name}};
    if (!content.name.empty()) object["name"] = content.name;
    if (!content.info_hash.empty()) object["info_hash"] = content.info_hash;
    object.update(fields);
    return object;
}

double in_seconds(std::chrono::milliseconds duration) {
    return static_cast<double>(duration.count()) / 1000;
}

double percent(std::uint64_t done, std::uint64_t total) {
    if (total == 0) return 100;
    return std::min(100.0, 100.0 * static_cast<double>(done) / static_cast<double>(total));
}

std::string_view state_name(const DownloadProgress& progress) {
    if (progress.done) return "seeding";
    switch (progress.status.state) {
        case TorrentStatus::State::kMetadata:
            return "metadata";
        case TorrentStatus::State::kChecking:
            return "checking";
        default:
            return "downloading";
    }
}

std::string peer_count(int peers) {
    return fmt::format("{} {}", peers, peers == 1 ? "peer" : "peers");
}

std::string progress_text(const ContentFacts& content, const DownloadProgress& p) {
    const TorrentStatus& s = p.status;
    if (p.done) {
        return fmt::format("{}: seeding  {}, {} incomplete  up {}, {} sent", content.name,
                           peer_count(s.peers), s.leechers, format_rate(p.rate_up), format_size(s.uploaded));
    }
    if (s.state == TorrentStatus::State::kMetadata) {
        return fmt::format("fetching metadata  {}{}", peer_count(s.peers),
                           p.stalled.empty() ? "" : "  " + p.stalled);
    }
    const double share = percent(s.bytes_have, s.bytes);
    std::string text =
        fmt::format("{} {:3.0f}%  {}/{} pieces  {}  {}", progress_bar(share / 100, kBarWidth), share,
                    s.pieces_have, s.pieces, format_rate(p.rate_down), peer_count(s.peers));
    if (!p.stalled.empty()) return text + "  " + p.stalled;
    if (p.slow) text += fmt::format("  [{}]", name_of(p.slow->cause));
    if (p.time_left) text += fmt::format("  {} left", format_duration(*p.time_left));
    return text + "  " + content.name;
}

Json progress_event(const ContentFacts& content, const DownloadProgress& p) {
    const TorrentStatus& s = p.status;
    Json object = event(p.done ? "seeding" : "progress", content);
    if (!p.done) object["state"] = state_name(p);
    object["percent"] = percent(p.done ? s.bytes : s.bytes_have, s.bytes);
    if (!p.done && s.bytes == 0) object["percent"] = 0;  // a magnet before its metadata
    object["pieces_done"] = s.pieces_have;
    object["pieces"] = s.pieces;
    object["bytes_done"] = s.bytes_have;
    object["bytes"] = s.bytes;
    object["downloaded"] = s.downloaded;
    object["uploaded"] = s.uploaded;
    object["rate_down"] = static_cast<std::uint64_t>(p.rate_down);
    object["rate_up"] = static_cast<std::uint64_t>(p.rate_up);
    object["peers"] = s.peers;
    object["seeds"] = s.seeds;
    object["leechers"] = s.leechers;
    if (!p.done) object["elapsed"] = in_seconds(p.elapsed);
    if (p.time_left) object["eta"] = in_seconds(*p.time_left);
    if (!p.stalled.empty()) object["stalled"] = p.stalled;
    if (p.slow) {
        object["slow"] = name_of(p.slow->cause);
        object["slow_why"] = p.slow->why;
    }
    return object;
}

}  // namespace

Report::Report(bool as_json, bool quiet, std::size_t torrents)
    : json_(as_json),
      quiet_(quiet),
      torrents_(torrents),
      sum_(torrents, std::chrono::steady_clock::now()),
      line_(!as_json && !quiet) {}

void Report::tell(const std::string& text) {
    if (json_ || quiet_) return;
    line_.clear();
    say(text + "\n");
}

void Report::metadata(const ContentFacts& content) {
    if (json_)
        print(event("metadata", content,
                    {{"bytes", content.bytes}, {"pieces", content.pieces}, {"files", content.files}}));
}

void Report::checking(const ContentFacts& content, std::uint64_t bytes_done, std::uint64_t bytes_total) {
    const auto now = std::chrono::steady_clock::now();
    hashing_.update(bytes_done, bytes_total, now);
    const auto left = hashing_.time_left();
    if (json_) {
        if (now - last_check_ < 1s) return;
        last_check_ = now;
        return print(event("checking", content,
                           {{"bytes_done", bytes_done},
                            {"bytes", bytes_total},
                            {"eta", left ? Json(in_seconds(*left)) : Json()}}));
    }
    const double share = percent(bytes_done, bytes_total);
    line_.draw(fmt::format("{} {:3.0f}%  hashing  {}{}", progress_bar(share / 100, kBarWidth), share,
                           left ? format_duration(*left) + " left  " : "", content.name));
}

void Report::resumed(const ContentFacts& content, std::uint32_t pieces_have) {
    if (json_)
        return print(event("resumed", content, {{"pieces_done", pieces_have}, {"pieces", content.pieces}}));
    tell(fmt::format("{}: resuming with {} of {} pieces", printable(content.name), pieces_have,
                     content.pieces));
}

void Report::progress(const ContentFacts& content, const DownloadProgress& progress) {
    if (json_) return print(progress_event(content, progress));
    if (torrents_ > 1) return under_way(content, progress.status);
    line_.draw(progress_text(content, progress));
}

void Report::under_way(const ContentFacts& content, const TorrentStatus& status) {
    if (!sums_up()) return;
    sum_.seen(content.info_hash, status);
    draw_sum();
}

void Report::seeding_all(const ContentFacts& all, const DownloadProgress& sum, std::size_t torrents) {
    if (!json_) return line_.draw(progress_text(all, sum));
    Json object = progress_event(all, sum);
    object["torrents"] = torrents;
    print(object);
}

void Report::done(const ContentFacts& content, const DownloadResult& result) {
    const double took = std::max(0.001, in_seconds(result.elapsed));
    const double speed = static_cast<double>(result.downloaded) / took;
    if (json_)
        return print(event("done", content,
                           {{"path", result.path.string()},
                            {"bytes", result.bytes},
                            {"downloaded", result.downloaded},
                            {"elapsed", in_seconds(result.elapsed)},
                            {"rate", static_cast<std::uint64_t>(speed)},
                            {"already_complete", result.already_complete},
                            {"networks", result.cards}}));
    if (!result.cards.empty() && result.cards.front().network != network_) {
        network_ = result.cards.front().network;
        tell("the transfer used " + describe(result.cards));
    }
    const std::string path = printable(result.path.string());
    if (result.already_complete)
        tell(fmt::format("{}: already complete, {} verified", path, format_size(result.bytes)));
    else
        tell(fmt::format("{}: {} verified, in {} ({})", path, format_size(result.bytes),
                         format_duration(result.elapsed), format_rate(speed)));
    if (!sums_up()) return;
    sum_.done(content.info_hash, result);
    draw_sum();
}

void Report::listening(const Event& happened) {
    const auto* listener = std::get_if<Listening>(&happened);
    if (listener == nullptr) return;
    if (json_) return print(event("listening", {}, {{"address", listener->endpoint.to_string()}}));
    tell("listening on " + listener->endpoint.to_string());
}

void Report::warning(const ContentFacts& content, const std::string& message) {
    if (json_) return print(event("warning", content, {{"message", message}}));
    line_.clear();
    constexpr std::size_t kMost = 1000;  // a tracker may say what it likes
    const std::string of = torrents_ > 1 && !content.name.empty() ? content.name + ": " : std::string();
    print_error(printable(of + message, kMost));
}

void Report::waiting(const ContentFacts& content, const std::string& message) {
    if (json_) return print(event("waiting", content, {{"message", message}}));
    if (!quiet_) warning(content, message);
}

void Report::web_seed_failed(const ContentFacts& content, const std::string& url,
                             const webseed::Finding& finding) {
    if (json_)
        return print(event("web_seed_failed", content,
                           {{"url", url}, {"why", finding.why}, {"advice", finding.advice}}));
    warning(content, fmt::format("web seed {}: {}{}{}", url, finding.why, finding.advice.empty() ? "" : ": ",
                                 finding.advice));
}

void Report::failed(const ContentFacts& content, const Error& error) {
    line_.clear();
    if (json_)
        print(event("error", content, {{"code", static_cast<int>(error.code())}, {"message", error.what()}}));
}

void Report::also_failed(const Error& error) {
    line_.clear();
    print_error(error.what());
}

void Report::shared_one(const ContentFacts& content, const std::filesystem::path& torrent,
                        const std::string& magnet) {
    if (!json_) return;
    print(event("shared", content,
                {{"torrent", torrent.string()},
                 {"magnet", magnet},
                 {"bytes", content.bytes},
                 {"pieces", content.pieces}}));
}

void Report::shared_folder(const std::filesystem::path& torrents, std::size_t count) {
    torrents_ = count;
    tell(fmt::format("{} in {}: copy this directory to each host, and pass it to 'shoal get' or 'shoal add'",
                     count_of(count, "torrent"), printable(torrents.string())));
}

void Report::shared(const ContentFacts& content, const std::filesystem::path& torrent,
                    const std::string& magnet) {
    shared_one(content, torrent, magnet);
    tell(fmt::format("torrent:  {}\nmagnet:   {}\nto download it, run on each host:\n  shoal get '{}'",
                     torrent.string(), magnet, magnet));
}

void Report::published(const ContentFacts& content, const Published& result) {
    const bool is_new = result.outcome == Published::Outcome::kNew;
    const bool switched = result.outcome == Published::Outcome::kSwitched;
    if (json_) {
        Json object = event(is_new     ? "published"
                            : switched ? "switched"
                                       : "published_already",
                            content,
                            {{"channel", result.channel},
                             {"release", result.release},
                             {"sequence", result.sequence ? Json(*result.sequence) : Json()},
                             {"snapshot", result.snapshot},
                             {"waits", result.waits}});
        if (result.to_fetch) object["to_fetch"] = *result.to_fetch;
        if (result.removed) {
            object["removed"] = result.removed->paths;
            object["removed_bytes"] = result.removed->bytes;
        }
        return print(object);
    }
    tell(fmt::format("{}published: {} release {}{}", is_new ? "" : "already ", result.channel, result.release,
                     switched ? "; it was staged, and all hosts now switch to it" : ""));
    if (result.to_fetch)
        tell(fmt::format("{} of {} changed since the previous release", format_size(*result.to_fetch),
                         format_size(result.bytes)));
    if (result.removed && !result.removed->paths.empty()) {
        constexpr std::size_t kMaxNames = 3;
        const std::vector<std::string>& paths = result.removed->paths;
        std::string names;
        for (std::size_t i = 0; i < paths.size() && i < kMaxNames; ++i)
            names += (i == 0 ? "" : ", ") + printable(paths[i]);
        if (paths.size() > kMaxNames) names += fmt::format(" and {} more", paths.size() - kMaxNames);
        tell(fmt::format("removed {} ({}): {}", count_of(paths.size(), "file"),
                         format_size(result.removed->bytes), names));
    }
    if (!result.sequence)
        tell(fmt::format("to deploy it, run 'shoal rollout {} {}' with a head key", result.channel,
                         result.release));
}

void Report::hosts_reported(const ContentFacts& content, const std::string& name, const std::string& text,
                            const nlohmann::ordered_json& fields) {
    json_ ? print(event(name, content, fields)) : tell(text);
}

void Report::stopped(const ContentFacts& content, std::uint64_t uploaded) {
    if (json_) return print(event("stopped", content, {{"uploaded", uploaded}}));
    tell(fmt::format("{}: stopped, {} sent", printable(content.name), format_size(uploaded)));
}

}  // namespace shoal::client
