#include "client/mirror/cache/cache_entry.hpp"

#include <cerrno>

#include "common/base/digest.hpp"
#include "common/base/log.hpp"
#include "common/posix/lost_writes.hpp"

namespace shoal::mirror {

// A peer whose checksums match its wrong copy stays in the first swarm, so the hosts that it has misled meet
// in a second one. After another failure, each downloads alone.
CacheEntry::CacheEntry(CacheContext& context, BlobDirectory directory, int failures)
    : context_(context),
      directory_(std::move(directory)),
      shared_(!context.options.trackers.empty() && failures < 2),
      swarm_name_(shared_ ? std::to_string(failures) +
                                (directory_.id.scope.empty() ? "" : ' ' + directory_.id.scope)
                          : random_name()),
      lease_(shared_ ? sha1_hex(directory_.id.digest + ' ' + swarm_name_) : "") {
    record_.folder = directory_.path;
    record_.name = directory_.id.file_name();
}

CacheEntry::~CacheEntry() {
    if (file_) file_->abandon();
}

void CacheEntry::join(client::TorrentSpec spec) {
    spec.label = directory_.id.digest;
    spec.draft.checksums = checksums_;
    spec.read_manifest =
        std::bind_front(&BlobId::manifest, directory_.id,
                        shared_ ? context_.options.trackers : std::vector<std::string>(), swarm_name_);
    spec.manifest = spec.read_manifest();
    transfer_.join(context_.swarm, std::move(spec));
}

void CacheEntry::seed() {
    if (!shared_) return;
    client::TorrentSpec spec;
    spec.have.assign(directory_.id.pieces(), true);
    spec.read_only = spec.dormant = true;
    join(std::move(spec));
}

BlobHandle CacheEntry::open(const RemoteBlob& remote, TimePoint now) {
    // Meanwhile a reader checks only the pieces that it sends.
    constexpr std::chrono::minutes kVerifiedFor{10};
    directory_.mark_used();
    if (supply_) supply_->set_remote(remote);
    const bool is_verified =
        directory_.id.is_segment() ? is_complete() : verified_at_ && now - *verified_at_ < kVerifiedFor;
    if (!file_ && is_verified && context_.sent.of(directory_.id).empty() && !check_->found_damage())
        return {std::make_shared<BlobFile>(directory_.id, directory_.open(), BlobFile::Start::kVerified,
                                           context_.sent),
                pin_, true, check_};
    remote_ = remote;
    if (!file_) start_verifying();
    if (!is_complete() && !supply_) start_download(now);
    return {file_, pin_, is_complete()};
}

void CacheEntry::start_download(TimePoint now, std::vector<bool> have) {
    supply_ = std::make_unique<BlobSupply>(context_, transfer_, remote_, file_, checksums_, lease_, now);
    client::TorrentSpec spec;
    spec.draft = supply_->hooks();
    spec.have = std::move(have);
    // A connection costs more than one piece does. A host dials until it has a third of these.
    if (directory_.id.pieces() == 1) spec.peer_limit = 12;
    join(std::move(spec));
}

void CacheEntry::recheck() {
    if (file_) return;
    remote_ = {directory_.id, directory_.source, {}};
    start_verifying();
}

void CacheEntry::start_repair(TimePoint now) {
    transfer_.leave();
    std::vector<bool> have;
    for (std::uint32_t piece = 0; piece < directory_.id.pieces(); ++piece) {
        have.push_back(file_->is_stored(piece));
        if (!have.back()) checksums_->forget(piece);  // it may be the checksum that is damaged
    }
    const auto damaged = static_cast<std::uint64_t>(std::ranges::count(have, false));
    context_.counters->damaged_pieces += damaged;
    log::warning("a cached blob is damaged: repairing it",
                 {{"path", (directory_.path / directory_.id.file_name()).string()},
                  {"pieces", std::to_string(damaged)}});
    directory_.stamp.clear();
    start_download(now, std::move(have));
}

void CacheEntry::start_verifying() {
    using State = BlobFile::State;
    check_->forget_damage();
    file_ = std::make_shared<BlobFile>(directory_.id, directory_.open(), BlobFile::Start::kEmpty,
                                       context_.sent, reports_errors_late(directory_.path));
    // A blob of an earlier version gets its checksums now.
    const bool lacks_checksums = checksums_->of(0).empty();
    if (is_complete())
        start_task(context_.threads, "mirror check",
                   [file = file_, checksums = checksums_] { file->check_pieces(*checksums); });
    start_task(context_.threads, "mirror verify",
               [&context = context_, file = file_, directory = directory_, stamp = verified_stamp_,
                checksums = checksums_, lacks_checksums]() mutable {
                   const State state = file->verify([&](State result) {
                       // The path may have another file by now, which must not pass for the verified one.
                       if (directory.stamp.empty() || file->is_damaged()) {
                           const auto present = stamp_of_open_file(file->descriptor());
                           directory.stamp =
                               BlobDirectory::stamp_text(file->is_unchanged() ? present : std::nullopt);
                       }
                       *stamp = directory.stamp;
                       if (result == State::kMismatch) ++context.counters->digest_failures;
                   });
                   context.wake->signal();
                   try {
                       if ((lacks_checksums || file->is_damaged()) && state == State::kVerified)
                           directory.commit(file->descriptor(), checksums->all());
                   } catch (const Error& failure) {
                       if (failure.error_number() == ENOENT) return;  // it has been evicted already
                       directory.remove();
                       throw;
                   }
               });
}

void CacheEntry::handle(const client::Event& event) {
    if (const auto* const failure = std::get_if<client::TorrentFailed>(&event)) {
        if (failure->damaged_piece && is_complete()) return recheck();
        throw Error(ExitCode::kFileSystem, directory_.path.native(), failure->why);
    }
    if (const auto* const rejected = std::get_if<client::PieceRejected>(&event)) {
        for (const client::PieceRejected::Sender& sender : rejected->senders)
            log::warning("damaged piece", {{"digest", directory_.id.digest},
                                           {"piece", std::to_string(rejected->piece)},
                                           {"from", sender.peer.to_string()}});
    }
    if (supply_) supply_->handle(event);
}

BlobFile::State CacheEntry::work(TimePoint now) {
    using State = BlobFile::State;
    if (!file_) return State::kVerified;
    const State state = file_->progress().state;
    if (state == State::kHashing && !supply_ && file_->is_damaged()) start_repair(now);
    if (state == State::kHashing && supply_) supply_->work(now);
    if (state != State::kVerified) return state;
    directory_.stamp = *verified_stamp_;
    verified_at_ = now;
    file_.reset();
    supply_.reset();
    remote_ = {};
    // The lease expires by itself, which gives the other hosts time to find this one.
    context_.leases.forget(lease_);
    if (!shared_) transfer_.leave();
    return state;
}

void CacheEntry::remove() {
    context_.leases.release(lease_);
    directory_.remove();
    transfer_.leave(!is_complete());
}

}  // namespace shoal::mirror
