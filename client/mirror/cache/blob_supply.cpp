#include "client/mirror/cache/blob_supply.hpp"

#include <algorithm>

#include "common/base/digest.hpp"
#include "common/base/log.hpp"

namespace shoal::mirror {
namespace {

/// A strict order would leave hosts nothing to exchange, so they prefer this many pieces alike.
constexpr std::uint32_t kWindow = 32;

}  // namespace

BlobSupply::BlobSupply(CacheContext& context, client::Transfer& transfer, RemoteBlob remote,
                       const std::shared_ptr<BlobFile>& file,
                       std::shared_ptr<client::PieceChecksums> checksums, std::string lease, TimePoint now)
    : context_(context),
      transfer_(transfer),
      remote_(std::move(remote)),
      file_(file),
      feed_(std::make_shared<PieceFeed>(remote_.id, file, std::move(checksums), context)),
      lease_(std::move(lease)),
      second_lease_(sha1_hex(lease_)),
      last_progress_(now) {}

BlobSupply::~BlobSupply() {
    fetching_.request_stop();
    context_.leases.forget(second_lease_);
}

client::DraftHooks BlobSupply::hooks() const {
    client::DraftHooks hooks;
    hooks.written = file_->written();
    hooks.on_hashed = [weak = std::weak_ptr(feed_)](std::uint32_t piece, bool accepted) {
        if (const auto feed = weak.lock()) feed->on_hashed(piece, accepted);
    };
    return hooks;
}

void BlobSupply::yield_to(const RemoteBlob& other, const std::shared_ptr<BlobFile>& file, TimePoint now) {
    if (other.repository != remote_.repository) feed_->yield_to(other.id.size, file, now);
}

void BlobSupply::handle(const client::Event& event) {
    if (std::holds_alternative<client::ContentChecked>(event)) checked_ = true;
    if (std::holds_alternative<client::TrackerAnswered>(event)) announced_ = true;
    // One failed tracker says nothing about the peers that another will list.
    if (std::holds_alternative<client::TrackerFailed>(event) && context_.options.trackers.size() == 1)
        announced_ = true;
    next_decision_ = {};
}

void BlobSupply::work(TimePoint now) {
    if (!checked_ || file_->first_missing() == remote_.id.pieces()) return;
    for (PieceFeed::Piece& piece : feed_->take())
        context_.swarm.add_piece(transfer_.id(), piece.index, std::move(piece.bytes));
    if (feed_->take_restart()) {
        set_fetching(false);
        next_decision_ = {};
    }
    if (lease_.empty()) return remote_.file ? set_fetching(true) : file_->abandon();
    prefer_next_pieces();
    if (context_.leases.answer(second_lease_) == LeaseAnswer::kGranted) set_fetching(true);
    if (now < next_decision_ && context_.leases.answer(lease_) == facts_.lease) return;
    next_decision_ = now + std::chrono::milliseconds(400);
    update_facts(now);
    if (!remote_.file) {
        constexpr std::chrono::seconds kRepairTimeout{15};
        return facts_.idle < kRepairTimeout ? transfer_.ask_for_peers(facts_.idle, true) : file_->abandon();
    }
    if (use_second_lease(now)) return;
    const FetchRule::Decision decision = rule_.decide(facts_);
    set_fetching(decision.fetch);
    if (decision.seed_is_absent) context_.seeds_absent_until = now + std::chrono::minutes(1);
    if (decision.ask_for_lease) context_.leases.ask(lease_, now);
    if (context_.leases.answer(lease_) != facts_.lease) context_.wake->signal();  // all trackers are down
    if (!decision.fetch && facts_.lease == LeaseAnswer::kGranted) context_.leases.release(lease_);
    // The holder may have announced after this host, or to another tracker.
    if (!decision.fetch) transfer_.ask_for_peers(facts_.idle, true);
}

bool BlobSupply::use_second_lease(TimePoint now) {
    const bool holds = context_.leases.answer(second_lease_) == LeaseAnswer::kGranted;
    if (holds ? facts_.idle < std::chrono::seconds(10)
              : !fetching_.stop_possible() && FetchRule::is_held_back(facts_))
        context_.leases.ask(second_lease_, now);
    return holds;
}

void BlobSupply::prefer_next_pieces() {
    const std::optional<std::uint32_t> requested = file_->next_requested();
    // A new blob arrives in order anyway, and its holder would have to reject requests for the same pieces.
    // That is no longer so for a host that has fallen behind.
    if (preferred_ > 0 && facts_.lease != LeaseAnswer::kNone && !(requested && is_behind_)) return;
    const std::uint32_t next = requested.value_or(file_->first_missing());
    if (next < std::exchange(preferred_from_, next)) preferred_ = 0;
    // The window starts small for an early first byte.
    const std::uint32_t end = std::min(remote_.id.pieces(), next + std::min(kWindow, 2 + 2 * next));
    context_.swarm.prefer_pieces(transfer_.id(), std::max(next, std::exchange(preferred_, end)), end);
}

void BlobSupply::update_facts(TimePoint now) {
    const client::TorrentStatus status = context_.swarm.status(transfer_.id());
    announced_ = announced_ || std::ranges::all_of(context_.trackers, &TrackerServer::is_down);
    // A repair has no upstream. A peer that takes the intact pieces is about to get the others from its own.
    const std::uint64_t received = status.downloaded + (remote_.file ? feed_->received() : status.uploaded);
    if (std::exchange(received_, received) != received || (announced_ && !facts_.announced))
        last_progress_ = now;
    facts_.idle = std::chrono::duration_cast<std::chrono::milliseconds>(now - last_progress_);
    facts_.announced = announced_;
    facts_.listed_seed = status.tracker_seeds.value_or(0) > 0;
    facts_.seeds_absent = now < context_.seeds_absent_until;
    facts_.has_peers = status.peers > 0;
    facts_.has_seed = status.seeds > 0;
    facts_.only_at_slow_peers = status.slow_suppliers.exclusive_pieces;
    const std::vector<int> holders = context_.swarm.availability(transfer_.id());
    const std::uint32_t next = file_->first_missing();
    facts_.peer_has_next = next < holders.size() && holders[next] > 0;
    const auto offered =
        static_cast<std::uint64_t>(std::ranges::count_if(holders, [](int count) { return count > 0; }));
    is_behind_ = offered > status.bytes_have / remote_.id.piece_size() + kWindow;
    const LeaseAnswer before = std::exchange(facts_.lease, context_.leases.answer(lease_));
    if (facts_.lease == LeaseAnswer::kGranted && before != facts_.lease) last_progress_ = now;
}

void BlobSupply::set_fetching(bool fetch) {
    if (fetch == fetching_.stop_possible()) return;
    fetching_.request_stop();
    fetching_ = fetch ? std::stop_source() : std::stop_source(std::nostopstate);
    if (!fetch) return;
    log::info("downloading a blob from the upstream",
              {{"source", remote_.source},
               {"digest", remote_.id.digest},
               {"offset", std::to_string(remote_.id.offset_of(file_->first_missing()))},
               {"lease", context_.leases.answer(second_lease_) == LeaseAnswer::kGranted ? "second"
                         : facts_.lease == LeaseAnswer::kGranted                        ? "yes"
                                                                                        : "no"}});
    start_task(context_.threads, "mirror fetch",
               [feed = feed_, remote = remote_, token = fetching_.get_token()] {
                   feed->fetch(remote, [&token] { return token.stop_requested(); });
               });
}

}  // namespace shoal::mirror
