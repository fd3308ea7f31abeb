#include "client/push/agent.hpp"

#include <cstdlib>
#include <exception>
#include <memory>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/verified_note.hpp"
#include "client/download/download.hpp"
#include "client/push/addresses.hpp"
#include "client/push/agent_link.hpp"
#include "client/push/dry_run.hpp"
#include "client/receive/destination_checks.hpp"
#include "client/swarm/swarm.hpp"
#include "common/posix/open_files.hpp"
#include "common/text/text.hpp"
#include "common/text/units.hpp"

namespace shoal::client::push {
namespace {

/// One address of "CLIENT PORT SERVER PORT", or none without ssh.
std::vector<IpAddress> ssh_address(std::size_t field) {
    const char* const connection = std::getenv("SSH_CONNECTION");
    const auto fields = split_at(connection == nullptr ? "" : connection, ' ');
    const auto address = field < fields.size() ? IpAddress::parse(fields[field]) : std::nullopt;
    if (!address) return {};
    return {*address};
}

std::filesystem::path destination_of(const Setup& setup) {
    std::string directory = setup.directory;
    const char* const home = std::getenv("HOME");
    if (home != nullptr && (directory == "~" || directory.starts_with("~/"))) directory.replace(0, 1, home);
    // Normalised as the download does it, so that both mean the same directory.
    return (std::filesystem::absolute(directory) / setup.name).lexically_normal();
}

Failed failure_for_origin(const Error& error) {
    if (error.code() == ExitCode::kInterrupted) return {ExitCode::kFailed, "shoal was stopped on the host"};
    // The errors of a download name the option with which `get` chooses the directory.
    std::string message = error.what();
    constexpr std::string_view kOfGet = " -o";
    if (message.ends_with(kOfGet)) message.replace(message.size() - kOfGet.size(), kOfGet.size(), " --to");
    return {error.code(), std::move(message)};
}

class Agent final : public DownloadListener {
  public:
    Agent(AgentLink& link, const StopSignal& stop, Setup setup)
        : link_(link),
          stop_(stop),
          setup_(std::move(setup)),
          path_(destination_of(setup_)),
          destination_(follow_destination(path_)) {}

    void run() {
        if (is_the_source(setup_.source, destination_)) return send_done({Outcome::kSource, {}, 0, {}});
        // The session starts while the origin is still hashing.
        if (!setup_.dry_run) swarm_ = open_swarm(closed_profile(setup_.network, setup_.key));
        std::optional<Content> content = link_.await<Content>();
        if (!content) return;
        origin_reports_changes_ = !content->attributes.empty();
        replacement_.emplace(destination_, manifest::parse_manifest(content->manifest, setup_.name),
                             content->attributes, setup_.rules, setup_.keep_old, replacement_listener());
        if (setup_.dry_run)
            return send_done(predict_outcome(content->manifest, *replacement_, [this](const auto& checked) {
                return on_checking(checked.bytes_done, checked.bytes_total);
            }));
        clean_up();
        replaces_ = is_there(destination_);
        if (replaces_ && !is_noted_verified(replacement_->manifest(), destination_)) {
            link_.send(NeedsIndex{});
            content = link_.await<Content>();
        }
        if (content) download(std::move(content->manifest));
    }

    void on_metadata(const ContentFacts&) override {}
    bool on_checking(std::uint64_t bytes_done, std::uint64_t) override {
        if (const auto now = Clock::now(); now >= next_check_report_) {
            next_check_report_ = now + std::chrono::milliseconds(500);
            link_.send(Progress{Progress::Step::kChecking, bytes_done, 0, 0, 0, {}, verified_bytes_});
        }
        return !stop_.requested();
    }
    void on_resumed(std::uint32_t, std::uint32_t) override {}
    void on_progress(const DownloadProgress& progress) override {
        if (progress.done) return;
        const TorrentStatus& status = progress.status;
        // Rationing is the normal course of a push, and does not explain why one host is slower.
        const bool limited = progress.slow && progress.slow->cause != SlowCause::kRationed;
        link_.send(Progress{Progress::Step::kDownloading, status.bytes_have, status.downloaded, status.peers,
                            status.seeds,
                            limited && progress.stalled.empty() ? progress.slow->why : progress.stalled});
    }
    void on_warning(const std::string& message) override { link_.send(Warning{message}); }
    void on_waiting(const std::string&) override {
        link_.send(Progress{Progress::Step::kWaiting, 0, 0, 0, 0, {}});
    }
    void on_web_seed_failed(const std::string&, const webseed::Finding&) override {}
    void on_done(const DownloadResult& result) override {
        const Outcome outcome = result.already_complete ? Outcome::kUnchanged
                                : replaces_             ? Outcome::kReplaced
                                                        : Outcome::kCreated;
        const TreeChanges& changes = replacement_->changes();
        if (changes.moved > 0 && !origin_reports_changes_)
            on_warning(count_of(changes.moved, "extra path") + " moved to " + changes.moved_to);
        send_done({outcome, {}, result.downloaded, {}, changes});
    }

  private:
    void send_done(Done done) {
        done.path = path_;
        if (destination_ != path_) done.link_target = destination_;
        link_.send(done);
    }

    Replacement::Listener replacement_listener() {
        // Any number that changes tells the origin that the host makes progress.
        return {[this] {
                    constexpr std::uint64_t kStepsPerReport = 100;
                    if (++steps_ % kStepsPerReport == 0) on_checking(steps_, 0);
                },
                [this] {
                    on_waiting({});
                    if (stop_.wait_for(std::chrono::milliseconds(100)))
                        throw Error(ExitCode::kInterrupted, setup_.name, "interrupted");
                },
                [this](const std::string& message) { on_warning(message); }};
    }

    void clean_up() {
        try {
            replacement_->clean_up();
        } catch (const Error& error) {
            on_warning(std::string("cannot clean up after an interrupted push: ") + error.what());
        }
    }

    [[nodiscard]] DownloadOptions download_options() {
        constexpr std::chrono::hours kUntilStopped{24 * 365};
        DownloadOptions options;
        options.target = destination_.parent_path();
        options.force = options.believe_verified = true;
        options.replacement = &*replacement_;
        options.sync = setup_.sync;
        if (replaces_) options.reuse = destination_;
        options.goals.seed_for = kUntilStopped;
        return options;
    }

    void download(std::string manifest) {
        Download download(*swarm_, {setup_.name, std::move(manifest), {}}, download_options(), *this);
        download.start(Clock::now());
        while (!download.over()) {
            for (const Event& event : swarm_->wait(std::chrono::milliseconds(200), link_.file_descriptor())) {
                download.handle(event, Clock::now());
                if (!download.over()) handle(event);
            }
            while (const auto request = link_.receive())
                if (const auto* more = std::get_if<Peers>(&*request); more && !download.over())
                    dial(more->peers);
            if (stop_.requested()) download.interrupt(Clock::now());
            download.tick(Clock::now());
        }
        // A failed delivery leaves its work directory, and an interrupted push may have ended only meanwhile.
        clean_up();
        if (download.error()) throw Error(*download.error());
    }

    void handle(const Event& event) {
        if (const auto* listening = std::get_if<Listening>(&event)) listening_.push_back(listening->endpoint);
        if (const auto* failed = std::get_if<ListenFailed>(&event); failed && listen_failure_.empty())
            listen_failure_ = failed->address + ": " + failed->why;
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
            ssh_address(kClient)};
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
    const std::filesystem::path path_;         ///< DIR/NAME
    const std::filesystem::path destination_;  ///< the same, or its target if it is a link
    std::optional<Replacement> replacement_;
    bool origin_reports_changes_ = false;
    std::uint64_t steps_ = 0;
    std::uint64_t verified_bytes_ = 0;  ///< 0 until the download is complete
    bool replaces_ = false;
    std::unique_ptr<Swarm> swarm_;
    TorrentId torrent_ = 0;
    std::vector<Endpoint> listening_;
    std::string listen_failure_;
    Clock::time_point next_check_report_{};
};

}  // namespace

void run_agent() {
    StopSignal stop;
    allow_many_open_files(kManyOpenFiles);
    AgentLink link(stop);
    link.send(Hello{kAgentRevision});
    try {
        if (auto setup = link.await<Setup>()) Agent(link, stop, std::move(*setup)).run();
    } catch (const Error& error) {
        link.send(failure_for_origin(error));
    } catch (const std::exception& failure) {
        link.send(Failed{ExitCode::kFailed, failure.what()});
    }
}

}  // namespace shoal::client::push
