#include "client/commands/get.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "client/commands/done_hook.hpp"
#include "client/commands/report.hpp"
#include "client/commands/session_events.hpp"
#include "client/content/free_space.hpp"
#include "client/download/download.hpp"
#include "client/source/torrent_source.hpp"
#include "client/swarm/swarm.hpp"
#include "common/cli/help.hpp"
#include "common/cli/options.hpp"
#include "common/posix/open_files.hpp"
#include "common/posix/stop_signal.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

using namespace std::chrono_literals;

namespace {

constexpr auto kTick = 200ms;

/// One torrent of the command: tells the Report what its Download tells, and runs the hook.
class Get : public DownloadListener {
  public:
    Get(const GetOptions& options, Report& report, const StopSignal& stop)
        : options_(options), report_(report), stop_(stop) {}

    void begin(Swarm& swarm, TorrentSource source, const DownloadOptions& download_options) {
        content_.name = source.label;
        download_ = std::make_unique<Download>(swarm, std::move(source), download_options, *this);
        download_->start(std::chrono::steady_clock::now());
    }
    void drive(const std::vector<Event>& events) {
        const auto now = std::chrono::steady_clock::now();
        for (const Event& event : events) download_->handle(event, now);
        if (stop_.requested()) {
            download_->interrupt(now);
            if (hook_) hook_->terminate();
        }
        download_->tick(std::chrono::steady_clock::now());  // an event may have had content read
        if (download_->over()) report_.left(content_);
        if (download_->over() && download_->error()) fail(*download_->error());
        if (!hook_) return;
        if (const auto code = hook_->exit_code()) {
            hook_.reset();
            if (*code != 0) {
                fail(Error(ExitCode::kFailed, "--on-done", fmt::format("the command ended with {}", *code)));
            }
        }
    }
    /// A small blob is done before it tells of its progress, so the sum of all has to ask.
    void tell_sum(std::chrono::steady_clock::time_point now) {
        if (progress_) return;
        if (const auto status = download_->status(now)) report_.under_way(content_, *status);
    }
    [[nodiscard]] bool over() const { return download_->over() && !hook_; }
    /// In its place, or never to be: what comes now is seeding.
    [[nodiscard]] bool downloaded() const { return done_ || download_->over(); }
    [[nodiscard]] const std::string& name() const { return content_.name; }
    [[nodiscard]] std::uint64_t bytes() const { return content_.bytes; }
    /// Of the free space that it will still take.
    [[nodiscard]] std::uint64_t missing_space() const { return download_->missing_space(); }
    [[nodiscard]] const std::optional<Error>& error() const { return error_; }
    [[nodiscard]] const std::optional<DownloadProgress>& progress() const { return progress_; }

    void on_metadata(const ContentFacts& content) override {
        content_ = content;
        report_.metadata(content_);
    }
    bool on_checking(std::uint64_t bytes_done, std::uint64_t bytes_total) override {
        report_.checking(content_, bytes_done, bytes_total);
        return !stop_.requested();
    }
    void on_resumed(std::uint32_t pieces_have, std::uint32_t) override {
        report_.resumed(content_, pieces_have);
    }
    void on_progress(const DownloadProgress& progress) override {
        progress_ = progress;
        report_.progress(content_, progress);
    }
    void on_warning(const std::string& message) override { report_.warning(content_, message); }
    void on_web_seed_failed(const std::string& url, const webseed::Finding& finding) override {
        report_.web_seed_failed(content_, url, finding);
    }
    void on_done(const DownloadResult& result) override {
        done_ = true;
        report_.done(content_, result);
        if (options_.on_done.empty()) return;
        daemon::HookFacts facts;
        facts.event = "done";
        facts.name = content_.name;
        facts.hash = content_.info_hash;
        facts.folder = result.path.parent_path().string();
        facts.path = result.path.string();
        facts.size = result.bytes;
        facts.downloaded = result.downloaded;
        facts.seconds = result.elapsed.count() / 1000;
        daemon::HookVariables variables = daemon::hook_variables(facts);
        // What version 0.1 called them.
        variables.merge(daemon::HookVariables{{"SHOAL_DONE_PATH", facts.path},
                                              {"SHOAL_DONE_NAME", facts.name},
                                              {"SHOAL_DONE_INFO_HASH", facts.hash},
                                              {"SHOAL_DONE_BYTES", std::to_string(facts.size)},
                                              {"SHOAL_DONE_DOWNLOADED", std::to_string(facts.downloaded)},
                                              {"SHOAL_DONE_SECONDS", std::to_string(*facts.seconds)}});
        hook_.emplace(options_.on_done, variables);
    }

  private:
    void fail(const Error& error) {
        if (error_) return;
        error_ = error;
        report_.failed(content_, error);
    }

    const GetOptions& options_;
    Report& report_;
    const StopSignal& stop_;
    std::unique_ptr<Download> download_;
    std::optional<DoneHook> hook_;
    ContentFacts content_;
    std::optional<Error> error_;
    std::optional<DownloadProgress> progress_;
    bool done_ = false;
};

DownloadOptions download_options(const GetOptions& options) {
    DownloadOptions result;
    result.target = options.target;
    result.force = options.force || options.keep_old;
    result.keep_old = options.keep_old;
    result.sync = options.sync;
    result.reuse = options.reuse;
    result.files = options.files;
    result.goals = options.goals;
    result.timeout = options.timeout;
    result.trackers = options.trackers;
    result.peers = resolve_peers(options.common.peers);
    result.web_seeds = web_seed_rules(options.common.profile);
    return result;
}

TorrentSource load(const std::string& torrent, const StopSignal& stop) {
    return load_source(torrent, [&stop] { return stop.requested(); });
}

/// As many downloads as there are files to open for: each has its lock, a file that it writes and a few
/// connections.
std::size_t fitting_downloads() {
    constexpr std::size_t kOwn = 32;  // of the session, before the first torrent
    constexpr std::size_t kEach = 4;
    return jobs_within_open_files(kOwn, kEach);
}

/// With the torrent that it is about. The text may have no more than the path of a hidden folder.
Error named(const Error& error, const std::string& torrent) {
    const std::string_view text = error.what();
    if (torrent.empty() || text.find(torrent) != std::string_view::npos) return Error(error);
    return Error(error.code(), torrent, text, {}, error.error_number());
}

/// The command's torrents, one after the other: so many download at a time, and those that
/// are done seed beside them. One that fails is its own error, and the others go on.
class GetQueue {
  public:
    GetQueue(const GetOptions& options, std::vector<std::string> torrents,
             std::optional<TorrentSource> loaded, Swarm& swarm, Report& report, const StopSignal& stop)
        : options_(options),
          each_(download_options(options)),
          torrents_(std::move(torrents)),
          swarm_(swarm),
          report_(report),
          stop_(stop),
          loaded_(std::move(loaded)) {
        if (torrents_.size() == 1) return;
        each_.believe_verified = true;
        each_.promised_space = [this](std::uint64_t spare) { return promised_space(spare); };
    }

    void begin_some() {
        auto downloading = static_cast<std::size_t>(
            std::count_if(gets_.begin(), gets_.end(), [](const auto& get) { return !get->downloaded(); }));
        for (; next_ < torrents_.size() && downloading < parallel_ && !stop_.requested();
             ++next_, ++downloading)
            begin(torrents_[next_]);
        if (next_ < torrents_.size() && stop_.requested()) {
            next_ = torrents_.size();
            add_error(
                Error(ExitCode::kInterrupted, "get", "interrupted", "the same command goes on from here"));
        }
    }
    void drive(const std::vector<Event>& events) {
        if (const auto now = std::chrono::steady_clock::now(); report_.sums_up() && now >= next_sum_) {
            next_sum_ = now + 1s;
            for (const auto& get : gets_) get->tell_sum(now);
        }
        for (const auto& get : gets_) get->drive(events);
        std::erase_if(gets_, [this](const auto& get) {
            if (get->over() && get->error())
                add_error(torrents_.size() > 1 ? named(*get->error(), get->name()) : *get->error());
            return get->over();
        });
    }
    [[nodiscard]] bool over() const { return gets_.empty() && next_ == torrents_.size(); }
    /// The first error is the command's; where there are several torrents the others' are warnings.
    void judge() const {
        for (std::size_t i = 1; i < errors_.size(); ++i) report_.also_failed(errors_[i]);
        if (!errors_.empty()) throw Error(errors_.front());
    }

  private:
    void begin(const std::string& torrent) {
        try {
            TorrentSource source =
                loaded_ ? std::move(*std::exchange(loaded_, std::nullopt)) : load(torrent, stop_);
            if (torrents_.size() > 1 && is_begun(torrent, source)) {
                ContentFacts content;
                content.name = torrent;
                return report_.warning(content, "is named twice");
            }
            auto get = std::make_unique<Get>(options_, report_, stop_);
            get->begin(swarm_, std::move(source), each_);
            gets_.push_back(std::move(get));
        } catch (const Error& error) {
            ContentFacts content;
            content.name = torrent;
            report_.failed(content, error);
            add_error(error);
        }
    }
    void add_error(const Error& error) { errors_.push_back(error); }
    /// Has it begun before? Throws where another one has, whose content has the same place: which of them
    /// came last would be a matter of luck.
    bool is_begun(const std::string& torrent, const TorrentSource& source) {
        if (!source.magnet.empty()) return !begun_.insert(source.magnet).second;
        const manifest::Manifest manifest = manifest::parse_manifest(source.manifest, source.label);
        if (!begun_.insert(manifest.info_hash()).second) return true;
        const auto [first, is_new] = by_name_.emplace(manifest.name, torrent);
        if (is_new) return false;
        throw Error(ExitCode::kMismatch, torrent,
                    fmt::format("its content is called {}, as that of {} is", manifest.name, first->second),
                    "get it alone, with -o another folder");
    }
    /// As DownloadOptions has it.
    [[nodiscard]] std::uint64_t promised_space(std::uint64_t spare) const {
        const auto sum = [this](auto bytes_of) {
            std::uint64_t bytes = kSpaceForNotes;  // of the one that asks
            for (const auto& get : gets_)
                if (!get->downloaded()) bytes += bytes_of(*get) + kSpaceForNotes;
            return bytes;
        };
        const std::uint64_t most = sum([](const Get& get) { return get.bytes(); });
        // Only where it matters are the files looked at.
        return most <= spare ? most : sum([](const Get& get) { return get.missing_space(); });
    }

    const GetOptions& options_;
    DownloadOptions each_;
    const std::vector<std::string> torrents_;
    Swarm& swarm_;
    Report& report_;
    const StopSignal& stop_;
    std::optional<TorrentSource> loaded_;  // the first one, where it is there already
    const std::size_t parallel_ = std::min(options_.parallel, fitting_downloads());
    std::size_t next_ = 0;                                  // torrent to begin
    std::set<std::string> begun_;                           // info-hashes, and magnet links
    std::unordered_map<std::string, std::string> by_name_;  // of the content: the torrent that was first
    std::vector<std::unique_ptr<Get>> gets_;                // begun, and not over
    std::vector<Error> errors_;
    std::chrono::steady_clock::time_point next_sum_;
};

}  // namespace

void setup_get(CLI::App& app) {
    auto options = std::make_shared<GetOptions>();
    CLI::App* command = app.add_subcommand("get", "Download, verify and put into place");
    command->add_option("TORRENT", options->torrents,
                        "A .torrent file or a folder of them, - for standard input, an http(s) URL of one, "
                        "or a magnet link; several are "
                        "downloaded side by side");
    add_torrent_list_options(*command, options->list);
    command->add_option("--parallel", options->parallel, "How many download at a time, where there are more")
        ->type_name("N")
        ->check(CLI::Range(1u, 100'000u))
        ->capture_default_str();
    command->add_option("-o,--output", options->target, "The folder to download into")
        ->check(not_empty())
        ->type_name("DIR")
        ->default_str(".");
    command
        ->add_option("--files", options->files,
                     "Download only files that this matches, again for more: '*.json', 'train/*'")
        ->type_name("GLOB")
        ->allow_extra_args(false);
    command
        ->add_option("--tracker,--announce", options->trackers, "Ask this tracker too, again for another one")
        ->type_name("URL")
        ->allow_extra_args(false);
    add_duration(
        *command, "--seed-for", options->goals.seed_for,
        "Seed this long when done, 0 not at all. Without it: while others still need it, at most as long "
        "as the download took, or 10s");
    command
        ->add_option("--seed-ratio", options->goals.ratio, "Seed until this many times the content was sent")
        ->type_name("NUMBER")
        ->check(not_negative());
    command
        ->add_option("--until-peers-done", options->goals.peers_done,
                     "Seed until this many other peers have everything")
        ->type_name("NUMBER")
        ->check(not_negative());
    add_duration(*command, "--timeout", options->timeout,
                 "Give up after this long without progress (exit code 4)");
    command
        ->add_option("--on-done", options->on_done,
                     "Run this shell command when it is in its place; once for each; SHOAL_HOOK_PATH, _NAME, "
                     "_HASH, _DIR, "
                     "_SIZE, _DOWNLOADED and _SECONDS are in its environment")
        ->type_name("COMMAND");
    command
        ->add_option(
            "--reuse", options->reuse,
            "An older version of the content: only what changed is downloaded, and it stays as it is")
        ->type_name("PATH");
    command->add_flag("-f,--force", options->force, "Replace other content of the same name");
    command->add_flag("--keep-old", options->keep_old,
                      "Replace it, and leave the old content beside it as NAME.old");
    command->add_flag(
        "--sync", options->sync,
        "Wait until the content is safe on the disk before it gets its name: a power cut then never leaves "
        "a name with other bytes");
    add_common_options(*command, options->common);
    show_in_help(*command, {"--output", "--files", "--tracker", "--peer", "--listen", "--seed-for",
                            "--timeout", "--on-done", "--reuse", "--force", "--json"});
    command->footer(
        "Examples:\n  shoal get model.torrent -o /srv/models --timeout 10m\n"
        "  shoal get manifests/ -o /srv/clips --json\n"
        "  shoal get http://tracker:6969/model.torrent --files '*.json' --seed-for 1h");
    command->callback([options] { run_get(*options); });
}

void run_get(const GetOptions& options) {
    allow_many_open_files(kManyOpenFiles);
    StopSignal stop;
    std::vector<std::string> torrents = listed_torrents(options.torrents, options.list);
    Report report(options.common.json, options.common.quiet, torrents.size());
    std::optional<GetQueue> gets;
    try {
        if (!options.reuse.empty() && torrents.size() > 1) {
            throw Error(ExitCode::kUsage, "--reuse", "is for one torrent", "call get once for each");
        }
        // One alone is judged before anything begins.
        std::optional<TorrentSource> only;
        if (torrents.size() == 1) only = load(torrents.front(), stop);
        const std::unique_ptr<Swarm> swarm = open_swarm(session_profile(options.common, false));
        SessionEvents session_events(report, !options.common.profile.listen.empty());
        gets.emplace(options, std::move(torrents), std::move(only), *swarm, report, stop);
        for (gets->begin_some(); !gets->over(); gets->begin_some()) {
            const auto events = swarm->wait(kTick, stop.requested() ? -1 : stop.file_descriptor());
            for (const Event& event : events) session_events.handle(event);
            gets->drive(events);
        }
    } catch (const Error& error) {
        report.failed({}, error);
        throw;
    }
    gets->judge();
}

}  // namespace shoal::client
