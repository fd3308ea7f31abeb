#include "client/push/agent/agent.hpp"

#include <pwd.h>
#include <unistd.h>
#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstdlib>
#include <exception>
#include <future>
#include <memory>
#include <system_error>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/push/agent/agent_link.hpp"
#include "client/push/agent/dry_run.hpp"
#include "client/push/agent/report_pause.hpp"
#include "client/push/agent/reuse_estimate.hpp"
#include "client/push/protocol/addresses.hpp"
#include "client/receive/download/download.hpp"
#include "client/receive/replacement/destination_checks.hpp"
#include "client/swarm/host_zone.hpp"
#include "client/swarm/swarm.hpp"
#include "common/posix/open_files.hpp"
#include "common/text/text.hpp"
#include "common/text/units.hpp"
#include "manifest/draft.hpp"

namespace shoal::client::push {
namespace {

constexpr std::chrono::hours kUntilStopped{24 * 365};

/// One address of "CLIENT PORT SERVER PORT", or none without ssh.
std::vector<IpAddress> ssh_address(std::size_t field) {
    const char* const connection = std::getenv("SSH_CONNECTION");
    const auto fields = split_at(connection == nullptr ? "" : connection, ' ');
    const auto address = field < fields.size() ? IpAddress::parse(fields[field]) : std::nullopt;
    if (!address) return {};
    return {*address};
}

std::string home_on_host() {
    if (const char* const home = std::getenv("HOME"); home != nullptr && *home != '\0') return home;
    if (const passwd* const user = ::getpwuid(::geteuid())) return user->pw_dir;
    throw Error(ExitCode::kFileSystem, "~", "the user has no home directory on the host",
                "give --to an absolute path");
}

std::filesystem::path destination_of(const Setup& setup) {
    std::string directory = setup.directory;
    if (directory == "~" || directory.starts_with("~/")) directory.replace(0, 1, home_on_host());
    // Normalised as the download does it, so that both mean the same directory.
    const auto path = (std::filesystem::absolute(directory) / setup.name).lexically_normal();
    return setup.rules.fill ? path.parent_path() : path;
}

Place place_of(const Setup& setup, const std::filesystem::path& destination) {
    if (!setup.rules.fill) return {destination.parent_path(), destination.filename()};
    if (!destination.has_filename())
        throw Error(ExitCode::kFileSystem, "/", "the root directory cannot be filled",
                    "push each path by itself");
    if (is_there(destination) && !is_directory(destination)) throw file_error(destination.string(), ENOTDIR);
    return {destination, setup.name, true};
}

Failed failure_for_origin(const Error& error) {
    if (error.code() == ExitCode::kInterrupted) return {ExitCode::kFailed, "shoal was stopped on the host"};
    return {error.code(), error.what()};
}

class Agent final : public DownloadListener {
  public:
    Agent(AgentLink& link, const StopSignal& stop, Setup setup)
        : link_(link),
          stop_(stop),
          setup_(std::move(setup)),
          path_(destination_of(setup_)),
          destination_(follow_destination(path_)),
          place_(place_of(setup_, destination_)) {}

    void run() {
        const Sameness source =
            compare_with_source(setup_.source, destination_, setup_.rules.named_files, origin_sees());
        if (source == Sameness::kSame) return send_done({Outcome::kSource, {}, 0, {}});
        if (stop_.requested()) return;
        // The session starts while the origin is still hashing.
        if (!setup_.dry_run) swarm_ = open_swarm(closed_profile(setup_.network, setup_.key));
        std::optional<Content> content = await_content();
        if (!content) return;
        replacement_.emplace(
            place_, manifest::parse_manifest(content->manifest, setup_.name, manifest::EmptyContent::kAccept),
            content->attributes, setup_.rules, setup_.keep_old, replacement_listener());
        pushed_ = {std::move(content->attributes), content->known_hashes, setup_.rules.checksum};
        if (content->draft) late_hashes_ = std::make_shared<LateHashes>();
        if (content->draft && !(source == Sameness::kDifferent && accept_draft(*content)) &&
            !await_hashes(*content))
            return;
        if (!setup_.dry_run && source == Sameness::kDifferent) clean_up(content->manifest);
        if (!content->draft) compare(content->manifest);
        if (source == Sameness::kUnproven) return accept_as_source();
        if (setup_.dry_run) return send_done(predict_outcome(*replacement_));
        if (!content->draft && estimate().is_index_worthwhile(content->manifest.size())) {
            link_.send(NeedsIndex{});
            content = link_.await<Content>();
        }
        if (!content) return;
        // A host that needs no data does not serve any.
        if (replacement_->is_up_to_date() || replacement_->wanted(replacement_->manifest()).total_size == 0)
            update_without_data(content->manifest);
        else
            download(std::move(content->manifest), kUntilStopped);
        if (!stop_.requested()) swarm_.reset();  // it frees the port
    }

    bool on_checking(std::uint64_t bytes_done, std::uint64_t bytes_total) override {
        if (const auto now = Clock::now(); now >= next_check_report_.load()) {
            next_check_report_ = now + std::chrono::milliseconds(500);
            link_.send(Progress{
                Progress::Step::kChecking, bytes_done, 0, 0, 0, {}, verified_bytes_, 0, bytes_total});
        }
        return !stop_.requested();
    }
    void on_progress(const DownloadProgress& progress) override {
        const TorrentStatus& status = progress.status;
        if (status.slow_suppliers.includes_this_host && !std::exchange(warned_of_upload_, true))
            on_warning(kUploadsSlowly);
        if (progress.done) return;
        // This is called once a second.
        const std::uint64_t rate = status.downloaded - std::min(status.downloaded, downloaded_);
        downloaded_ = status.downloaded;
        if (Clock::now() < pause_until_) return;
        const auto pause = report_pause(setup_.hosts, rate, std::chrono::milliseconds(setup_.timeout_ms));
        pause_until_ = Clock::now() + pause;
        // Rationing is the normal course of a push, and does not explain why one host is slower.
        const bool limited = progress.slow && progress.slow->cause != SlowCause::kRationed;
        link_.send(Progress{Progress::Step::kDownloading, status.bytes_have, status.downloaded, status.peers,
                            status.seeds,
                            limited && progress.stalled.empty() ? progress.slow->why : progress.stalled, 0,
                            static_cast<std::uint16_t>(pause.count()), 0,
                            limited && progress.slow->cause == SlowCause::kDisk});
    }
    void on_warning(const std::string& message) override { link_.send(Warning{message}); }
    void on_waiting(const std::string&) override {
        link_.send(Progress{Progress::Step::kWaiting, steps_, 0, 0, 0, {}});
    }
    void on_other_progress() override {
        ++steps_;
        on_waiting({});
    }
    void on_done(const DownloadResult& result) override {
        const TreeChanges& changes = replacement_->changes();
        const Outcome outcome = result.already_complete && changes.deleted == 0 ? Outcome::kUnchanged
                                : replacement_->existed()                       ? Outcome::kReplaced
                                                                                : Outcome::kCreated;
        send_done({outcome, {}, result.downloaded, {}, changes});
    }

  private:
    std::function<bool(const Probe&)> origin_sees() {
        return [this](const Probe& probe) {
            link_.send(probe);
            return link_.await<ProbeResult>().value_or(ProbeResult()).found;
        };
    }

    /// What may be the source is verified, but never changed.
    void accept_as_source() {
        if (!replacement_->is_up_to_date())
            throw Error(ExitCode::kFileSystem, destination_.string(),
                        "differs from the source, but has its inode number on a network file system",
                        "make it writable, or choose another directory with --to");
        send_done({Outcome::kSource, {}, 0, {}});
    }

    /// Meanwhile reads the tree that an earlier push delivered, as the origin reads the source.
    std::optional<Content> await_content() {
        const Selection& selection = setup_.rules.selection;
        if (!is_there(push_record_of(place_)) || WorkDirectory(place_).exists() || !selection.only.empty() ||
            setup_.rules.extra == ExtraFiles::kKeep)
            return link_.await<Content>();
        std::atomic<bool> arrived = false;
        auto scanned = std::async(std::launch::async, [&] {
            const auto enters = [&](const std::string& path) {
                return !arrived && (path.empty() || selection.filter.enters_folder(path));
            };
            // The origin times a host out only once it has reported progress.
            scan_.emplace(destination_).read_ahead(destination_, "", enters, [&] {
                if (arrived) step();
            });
            return Clock::now();
        });
        std::optional<Content> content = link_.await<Content>();
        arrived = true;
        constexpr std::chrono::seconds kMaxScanAge{5};
        if (scanned.get() + kMaxScanAge < Clock::now()) scan_.reset();
        return content;
    }

    ReuseEstimate estimate() {
        return {*replacement_,
                [this](const NeedsSample& request) -> std::optional<Sample> {
                    link_.send(request);
                    return link_.await<Sample>();
                },
                [this](std::uint64_t bytes) { return on_checking(bytes, 0); }};
    }

    /// Compares the files whose hashes the origin has cached. Returns whether to download all others at once.
    bool accept_draft(const Content& content) {
        if (WorkDirectory(place_).exists()) return false;  // an interrupted update must be finished first
        compare(content.known_hashes.empty()
                    ? content.manifest
                    : manifest::with_piece_hashes(content.manifest, content.known_hashes));
        if (estimate().is_worth_awaiting_hashes()) return false;
        replacement_->reuse_nothing();
        return true;
    }

    /// Turns a draft into the real manifest. Returns false after a stop.
    bool await_hashes(Content& content) {
        link_.send(NeedsHashes{});
        const std::optional<Hashes> hashes = link_.await<Hashes>();
        if (!hashes) return false;
        scan_.reset();  // it may be old by now
        late_hashes_->resolve(hashes->pieces);
        content.manifest = manifest::with_piece_hashes(std::move(content.manifest), hashes->pieces);
        content.draft = false;
        replacement_->resolve_draft(manifest::parse_manifest(content.manifest, setup_.name).info_hash());
        return true;
    }

    void compare(const std::string& manifest) {
        replacement_->compare(
            manifest,
            [this](const auto& checked) { return on_checking(checked.bytes_done, checked.bytes_total); },
            std::exchange(scan_, std::nullopt));
    }

    void update_without_data(const std::string& manifest) {
        try {
            download(manifest, {});
        } catch (const Error& error) {
            if ((error.error_number() != ENOSPC && error.error_number() != EDQUOT) ||
                !replacement_->delete_in_place())
                throw;
            compare(manifest);
            download(manifest, {});
        }
    }

    void send_done(Done done) {
        done.path = path_;
        done.filled = place_.fill;
        if (swarm_) done.from_other_zones = swarm_->zone_traffic().received;
        if (destination_ != path_) done.link_target = destination_;
        link_.send(done);
    }

    /// Any number that changes tells the origin that the host makes progress.
    void step() { on_checking(++steps_, 0); }

    void wait(bool advanced) {
        advanced ? on_other_progress() : on_waiting({});
        if (stop_.wait_for(std::chrono::milliseconds(100)))
            throw Error(ExitCode::kInterrupted, setup_.name, "interrupted");
    }

    Replacement::Listener replacement_listener() {
        return {[this] { step(); }, [this](bool advanced) { wait(advanced); },
                [this](const std::string& message) { on_warning(message); }};
    }

    void clean_up(std::string_view manifest = {}) {
        try {
            replacement_->clean_up(manifest);
        } catch (const Error& error) {
            on_warning(std::string("cannot clean up after an interrupted push: ") + error.what());
        }
    }

    [[nodiscard]] DownloadOptions download_options(std::chrono::milliseconds seed_for) {
        DownloadOptions options;
        options.target = place_.directory;
        options.force = true;
        options.sync = setup_.sync;
        options.advice.other_directory = "choose another directory with --to";
        options.goals.seed_for = seed_for;
        return options;
    }

    void download(std::string manifest, std::chrono::milliseconds seed_for) {
        DownloadClaim claim(
            {{setup_.name, std::move(manifest), {}}, replacement_->manifest(), late_hashes_, pushed_},
            download_options(seed_for), *this, &*replacement_);
        Engine engine(*swarm_);
        Download download(engine, claim);
        download.start();
        bool asked_for_hashes = false;
        while (!download.over()) {
            if (download.needs_hashes() && !std::exchange(asked_for_hashes, true)) link_.send(NeedsHashes{});
            for (const Event& event : swarm_->wait(std::chrono::milliseconds(200), link_.file_descriptor())) {
                engine.handle(event);
                if (!download.over()) handle(event);
            }
            while (const auto request = link_.receive()) {
                if (const auto* hashes = std::get_if<Hashes>(&*request))
                    download.resolve_draft(hashes->pieces);
                if (const auto* more = std::get_if<Peers>(&*request); more && !download.over())
                    dial(more->peers);
            }
            if (stop_.requested()) download.interrupt();
            engine.poll_checks();
            download.tick();
        }
        // A failed delivery leaves its work directory, and an interrupted push may have ended only meanwhile.
        clean_up();
        if (download.error()) throw Error(*download.error());
    }

    void handle(const Event& event) {
        if (const auto* listening = std::get_if<Listening>(&event)) listening_.push_back(listening->endpoint);
        if (const auto* failed = std::get_if<ListenFailed>(&event); failed && listen_failure_.empty())
            listen_failure_ = failed->address + ": " + failed->why;
        if (const auto* rejected = std::get_if<PieceRejected>(&event)) link_.send(Rejected{rejected->piece});
        if (std::holds_alternative<Finished>(event)) verified_bytes_ = replacement_->manifest().total_size;
        const auto* checked = std::get_if<ContentChecked>(&event);
        if (checked == nullptr) return;
        // A download that starts over is a new torrent without peers, so it says Ready again.
        torrent_ = checked->torrent;
        constexpr std::size_t kClient = 0;
        constexpr std::size_t kServer = 2;
        Ready ready{
            rank_addresses(listening_, interface_addresses(),
                           {ssh_address(kServer), setup_.origin_addresses, setup_.network.peers_from}),
            ssh_address(kClient), swarm_->zone_traffic().zone};
        if (!listen_failure_.empty() &&
            (listening_.empty() || (setup_.network.port != 0 && ready.addresses.empty())))
            throw Error(ExitCode::kFailed, "cannot listen", listen_failure_, "choose another --port");
        if (ready.addresses.empty())
            throw Error(ExitCode::kFailed, "--peers-from", "the host has no address in these networks");
        link_.send(ready);
    }

    void dial(const std::vector<Endpoint>& peers) {
        try {
            swarm_->dial(torrent_, peers);
        } catch (const std::exception& failure) {
            on_warning(failure.what());  // the download has just started over, and gets new peers
        }
    }

    AgentLink& link_;
    const StopSignal& stop_;
    const Setup setup_;
    const std::filesystem::path path_;         ///< DIR/NAME, or the DIR that is filled
    const std::filesystem::path destination_;  ///< the same, or its target if it is a link
    const Place place_;
    std::optional<ScannedEntry> scan_;
    std::optional<Replacement> replacement_;
    std::shared_ptr<LateHashes> late_hashes_;  ///< null unless the origin has sent a draft
    PushedContent pushed_;
    bool warned_of_upload_ = false;
    std::atomic<std::uint64_t> steps_ = 0;  ///< other threads report a flush
    std::uint64_t verified_bytes_ = 0;      ///< 0 until the download is complete
    std::unique_ptr<Swarm> swarm_;
    TorrentId torrent_ = 0;
    std::vector<Endpoint> listening_;
    std::string listen_failure_;
    std::atomic<Clock::time_point> next_check_report_{};
    Clock::time_point pause_until_{};
    std::uint64_t downloaded_ = 0;
};

/// Returns whether the origin has another push.
bool serve_one_push() {
    StopSignal stop;
    AgentLink link(stop);
    link.send(Hello{.zone = find_zone({}).name});
    try {
        std::optional<Setup> setup = link.await<Setup>();
        if (!setup) return link.restarts();
        Agent agent(link, stop, std::move(*setup));
        agent.run();
        link.await<Setup>();  // none comes, but its relay serves other hosts until the push ends
        // Nothing is left to store, and the origin would wait while the sessions and lists are taken apart.
        if (!link.restarts()) std::_Exit(EXIT_SUCCESS);
    } catch (const Error& error) {
        link.send(failure_for_origin(error));
    } catch (const std::exception& failure) {
        link.send(Failed{ExitCode::kFailed, failure.what()});
    }
    return link.restarts();
}

}  // namespace

void run_agent() {
    allow_many_open_files(kManyOpenFiles);
    while (serve_one_push()) continue;
}

}  // namespace shoal::client::push
