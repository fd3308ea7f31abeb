#include "client/receive/download/get_queue.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <set>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "client/hooks/hook_facts.hpp"
#include "client/hooks/hook_runner.hpp"
#include "client/receive/download/download.hpp"
#include "common/posix/open_files.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {
namespace {

using namespace std::chrono_literals;

/// One torrent of the queue: passes on what its Download reports, and runs the hook.
class Get : public DownloadListener {
  public:
    Get(const GetQueueOptions& options, GetListener& report, const StopSignal& stop)
        : options_(options), report_(report), stop_(stop) {}

    void begin(Engine& engine, TorrentSource source, const DownloadOptions& download_options) {
        content_.name = source.label;
        claim_ = std::make_unique<DownloadClaim>(DownloadContent{std::move(source)}, download_options, *this);
        download_ = std::make_unique<Download>(engine, *claim_);
        download_->start();
    }
    void drive() {
        if (stop_.requested()) {
            download_->interrupt();
            if (hook_) hook_->terminate();
        }
        download_->tick();
        if (download_->over()) report_.left(content_);
        if (download_->over() && download_->error()) fail(*download_->error());
        if (!hook_) return;
        if (const auto code = hook_->exit_code()) {
            hook_.reset();
            if (*code != 0) {
                fail(Error(ExitCode::kFailed, "--on-done",
                           fmt::format("the command exited with code {}", *code)));
            }
        }
    }
    /// A small blob is done before it tells of its progress, so the sum of all has to ask.
    void tell_sum() {
        if (progressed_) return;
        if (const auto status = download_->status()) report_.under_way(content_, *status);
    }
    [[nodiscard]] bool over() const { return download_->over() && !hook_; }
    /// In its place, or never to be: what comes now is seeding.
    [[nodiscard]] bool downloaded() const { return done_ || download_->over(); }
    [[nodiscard]] const std::string& name() const { return content_.name; }
    [[nodiscard]] const std::optional<Error>& error() const { return error_; }

    void on_metadata(const ContentFacts& content) override {
        content_ = content;
        report_.metadata(content_);
    }
    bool on_checking(std::uint64_t bytes_done, std::uint64_t bytes_total) override {
        report_.checking(content_, bytes_done, bytes_total);
        return !stop_.requested();
    }
    void on_resumed(std::uint32_t pieces_have) override { report_.resumed(content_, pieces_have); }
    void on_progress(const DownloadProgress& progress) override {
        progressed_ = true;
        report_.progress(content_, progress);
    }
    void on_warning(const std::string& message) override { report_.warning(content_, message); }
    void on_waiting(const std::string& message) override { report_.waiting(content_, message); }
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
        hook_.emplace(options_.on_done, daemon::hook_variables(facts));
    }

  private:
    void fail(const Error& error) {
        if (error_) return;
        error_ = error;
        report_.failed(content_, error);
    }

    const GetQueueOptions& options_;
    GetListener& report_;
    const StopSignal& stop_;
    std::unique_ptr<DownloadClaim> claim_;
    std::unique_ptr<Download> download_;
    std::optional<daemon::DoneHook> hook_;
    ContentFacts content_;
    std::optional<Error> error_;
    bool progressed_ = false;
    bool done_ = false;
};

/// As many downloads as there are files to open for: each has its lock, a file that it writes and a few
/// connections.
std::size_t fitting_downloads() {
    constexpr std::size_t kOwn = 32;  // of the session, before the first torrent
    constexpr std::size_t kEach = 4;
    return jobs_within_open_files(kOwn, kEach);
}

/// With the torrent that it is about. The text may have no more than the path of a hidden folder.
Error with_torrent(const Error& error, const std::string& torrent) {
    const std::string_view text = error.what();
    if (torrent.empty() || text.contains(torrent)) return Error(error);
    return Error(error.code(), torrent, text, {}, error.error_number());
}

/// The torrents, one after the other: so many download at a time, and those that
/// are done seed beside them. One that fails is its own error, and the others go on.
class GetQueue {
  public:
    GetQueue(GetQueueOptions options, Swarm& swarm, GetListener& report, const StopSignal& stop)
        : options_(std::move(options)), engine_(swarm), report_(report), stop_(stop) {
        if (torrents_.size() != 1) options_.download.believe_verified = true;
    }

    std::vector<Error> run() {
        for (begin_some(); !gets_.empty() || next_ < torrents_.size(); begin_some()) {
            const auto events = engine_.swarm().wait(200ms, stop_.requested() ? -1 : stop_.file_descriptor());
            if (options_.on_event)
                for (const Event& event : events) options_.on_event(event);
            drive(events);
        }
        return errors_;
    }

  private:
    void begin_some() {
        auto downloading = static_cast<std::size_t>(
            std::count_if(gets_.begin(), gets_.end(), [](const auto& get) { return !get->downloaded(); }));
        for (; next_ < torrents_.size() && downloading < parallel_ && !stop_.requested();
             ++next_, ++downloading)
            begin(torrents_[next_]);
        if (next_ < torrents_.size() && stop_.requested()) {
            next_ = torrents_.size();
            errors_.push_back(
                Error(ExitCode::kInterrupted, "get", "interrupted", "run the same command again to resume"));
        }
    }
    void drive(const std::vector<Event>& events) {
        if (const auto now = std::chrono::steady_clock::now(); report_.sums_up() && now >= next_sum_) {
            next_sum_ = now + 1s;
            for (const auto& get : gets_) get->tell_sum();
        }
        for (const Event& event : events) engine_.handle(event);
        engine_.poll_checks();
        for (const auto& get : gets_) get->drive();
        std::erase_if(gets_, [this](const auto& get) {
            if (get->over() && get->error())
                errors_.push_back(torrents_.size() > 1 ? with_torrent(*get->error(), get->name())
                                                       : *get->error());
            return get->over();
        });
    }
    void begin(const std::string& torrent) {
        ContentFacts content;
        content.name = torrent;
        try {
            TorrentSource source =
                options_.first ? *std::exchange(options_.first, std::nullopt) : options_.load(torrent);
            if (torrents_.size() > 1 && is_begun(torrent, source))
                return report_.warning(content, "was specified more than once");
            auto get = std::make_unique<Get>(options_, report_, stop_);
            get->begin(engine_, std::move(source), options_.download);
            gets_.push_back(std::move(get));
        } catch (const Error& error) {
            report_.failed(content, error);
            errors_.push_back(error);
        }
    }
    /// Has it begun before? Throws where another one has, whose content has the same place: which of them
    /// came last would be a matter of luck.
    bool is_begun(const std::string& torrent, const TorrentSource& source) {
        if (!source.magnet.empty()) return !begun_.insert(source.magnet).second;
        const manifest::Manifest manifest = manifest::parse_manifest(source.manifest, source.label);
        if (!begun_.insert(manifest.info_hash()).second) return true;
        const auto [first, is_new] = by_name_.emplace(manifest.name, torrent);
        if (is_new) return false;
        throw Error(ExitCode::kMismatch, torrent,
                    fmt::format("has the same content name, {}, as {}", manifest.name, first->second),
                    "download it separately, and " + options_.download.advice.other_directory);
    }
    GetQueueOptions options_;
    const std::vector<std::string>& torrents_ = options_.torrents;
    Engine engine_;
    GetListener& report_;
    const StopSignal& stop_;
    const std::size_t parallel_ = std::min(options_.parallel, fitting_downloads());
    std::size_t next_ = 0;                                  // torrent to begin
    std::set<std::string> begun_;                           // info-hashes, and magnet links
    std::unordered_map<std::string, std::string> by_name_;  // of the content: the torrent that was first
    std::vector<std::unique_ptr<Get>> gets_;                // begun, and not over
    std::vector<Error> errors_;
    std::chrono::steady_clock::time_point next_sum_;
};

}  // namespace

std::vector<Error> run_get_queue(GetQueueOptions options, Swarm& swarm, GetListener& report,
                                 const StopSignal& stop) {
    return GetQueue(std::move(options), swarm, report, stop).run();
}

}  // namespace shoal::client
