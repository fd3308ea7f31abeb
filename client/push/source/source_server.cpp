#include "client/push/source/source_server.hpp"

#include <future>
#include <memory>

#include "client/content/existing_content.hpp"
#include "client/push/peers/introductions.hpp"

namespace shoal::client::push {
namespace {

constexpr int kMaxRechecks = 2;

}  // namespace

SourceServer::SourceServer(std::filesystem::path source, SessionProfile profile, bool fixed_ports,
                           const WakeEvent& wake)
    : source_(std::move(source)),
      profile_(std::move(profile)),
      fixed_ports_(fixed_ports),
      wake_(wake),
      seeder_({.profile = profile_, .max_rechecks = kMaxRechecks}, *this) {}

SourceServer::~SourceServer() {
    stopping_ = true;
    posted_.signal();
    if (thread_.joinable()) thread_.join();
}

void SourceServer::start(bool with_session) {
    if (thread_.joinable()) return;
    if (with_session) seeder_.swarm();
    thread_ = std::thread([this] { run(); });
}

void SourceServer::post(std::function<void()> task) {
    const Lock lock(mutex_);
    tasks_.push_back(std::move(task));
    posted_.signal();
}

void SourceServer::tell(const std::function<void(News&)>& change) {
    const Lock lock(mutex_);
    change(news_);
    wake_.signal();
}

SourceServer::News SourceServer::take_news() {
    const Lock lock(mutex_);
    return std::exchange(news_, {});
}

std::vector<Endpoint> SourceServer::listening() const {
    const Lock lock(mutex_);
    return listening_;
}

void SourceServer::serve(Seed seed) {
    post([this, seed = std::move(seed)]() mutable {
        torrents_.push_back(seeder_.add(std::move(seed)));
        // A session opens a third of its connections itself.
        seeder_.swarm().limit_peers(torrents_.back(), 3 * Introductions::kOriginNeighbours);
    });
}

void SourceServer::resolve_draft(std::string manifest) {
    post([this, manifest = std::move(manifest)]() mutable {
        seeder_.resolve_draft(torrents_.front(), std::move(manifest));
    });
}

void SourceServer::dial(std::vector<Endpoint> peers) {
    post([this, peers = std::move(peers)] {
        if (!seeder_.rechecking()) undialled_.insert(undialled_.end(), peers.begin(), peers.end());
    });
}

void SourceServer::check_piece(std::uint32_t piece) {
    post([this, piece] { suspect_pieces_.insert(piece); });
}

void SourceServer::look_for(std::size_t host, Probe probe) {
    post([this, host, probe = std::move(probe)] {
        const ProbeResult result{sees_probe(source_, probe)};
        tell([&](News& news) { news.probes.emplace_back(host, result); });
    });
}

std::vector<CardUse> SourceServer::card_use() const {
    const Lock lock(mutex_);
    return cards_;
}

std::uint64_t SourceServer::uploaded() {
    const auto updated = std::make_shared<std::promise<void>>();
    const std::future<void> done = updated->get_future();
    post([this, updated] {
        uploaded_ = seeder_.status().uploaded;
        if (!torrents_.empty()) {
            std::vector<CardUse> cards = seeder_.swarm().card_use();
            const Lock lock(mutex_);
            cards_ = std::move(cards);
        }
        updated->set_value();
    });
    done.wait_for(std::chrono::seconds(2));
    return uploaded_;
}

void SourceServer::run() {
    try {
        while (!stopping_) step();
    } catch (...) {
        tell([failure = std::current_exception()](News& news) { news.failure = failure; });
    }
}

void SourceServer::step() {
    seeder_.step(std::chrono::milliseconds(200), posted_.file_descriptor());
    Lock lock(mutex_);
    posted_.take();
    const std::vector<std::function<void()>> tasks = std::exchange(tasks_, {});
    lock.unlock();
    for (const auto& task : tasks) task();
    rechecking_ = seeder_.rechecking();
    if (!undialled_.empty() && !rechecking_ && checked_torrents_ >= torrents_.size()) {
        for (const TorrentId torrent : torrents_) seeder_.swarm().dial(torrent, undialled_);
        undialled_.clear();
    }
    if (Clock::now() >= next_poll_) poll_source();
    if (!reads_wait_) responded_ = Clock::now();
}

void SourceServer::poll_source() {
    next_poll_ = Clock::now() + std::chrono::seconds(1);
    static_cast<void>(is_there(source_));  // it blocks if the file system does, also during the listing
    if (torrents_.empty()) return;
    const TorrentStatus status = seeder_.status();
    reads_wait_ =
        std::exchange(polled_bytes_, status.uploaded) == status.uploaded && status.sending_waits_for_disk > 0;
    uploaded_ = status.uploaded;
    if (suspect_pieces_.empty()) return;
    const std::uint32_t piece = suspect_pieces_.extract(suspect_pieces_.begin()).value();
    if (!seeder_.is_intact(torrents_.front(), piece)) tell([piece](News& news) { news.wrong_piece = piece; });
}

void SourceServer::on_event(const Event& event) {
    if (fixed_ports_) require_listeners(event, profile_);
    if (const auto* listening = std::get_if<Listening>(&event)) {
        const Lock lock(mutex_);
        // A new membership reopens the ports, whose numbers may change.
        std::erase_if(listening_,
                      [&](const Endpoint& old) { return old.address == listening->endpoint.address; });
        listening_.push_back(listening->endpoint);
    }
    if (std::holds_alternative<ContentChecked>(event)) ++checked_torrents_;
    if (const auto* failed = std::get_if<TorrentFailed>(&event); failed != nullptr && failed->damaged_piece)
        tell([&](News& news) { news.wrong_piece = failed->damaged_piece; });
}

void SourceServer::on_rechecked(const Seed&, const std::string& change) {
    tell([&](News& news) {
        news.resumed = true;
        news.warnings.push_back(change + ": the source was rechecked, and its content is the same");
    });
}

void SourceServer::on_changed(const Seed&, const std::string& change) {
    tell([&](News& news) { news.change = change; });
    throw Error(ExitCode::kMismatch, source_.string(), change);  // the torrent is gone, so the thread ends
}

}  // namespace shoal::client::push
