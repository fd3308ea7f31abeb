#include "client/session/disk/disk_io.hpp"

#include <algorithm>
#include <atomic>
#include <boost/asio/error.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <libtorrent/extensions.hpp>
#include <libtorrent/peer_request.hpp>
#include <libtorrent/performance_counters.hpp>
#include <libtorrent/session_params.hpp>
#include <libtorrent/settings_pack.hpp>
#include <libtorrent/torrent_handle.hpp>
#include <libtorrent/torrent_status.hpp>
#include <utility>
#include <vector>

#include "client/session/disk/block_reader.hpp"
#include "client/session/disk/block_writer.hpp"
#include "client/session/disk/check_line.hpp"
#include "client/session/disk/hash_queue.hpp"
#include "client/session/disk/libtorrent_versions.hpp"
#include "client/session/disk/piece_check.hpp"
#include "client/session/disk/slot.hpp"
#include "client/session/disk/storage_jobs.hpp"
#include "common/posix/thread_pool.hpp"
#include "hashing/lane_kernel.hpp"
#include "manifest/draft.hpp"

namespace shoal::client::disk {
namespace {

using lt::disk_job_flags_t;
using lt::piece_index_t;
using lt::storage_error;
using lt::storage_index_t;

/// So many keep all hashing threads busy: what each hashes side by side, and as much that waits for it.
std::size_t pieces_of_checks(const lt::settings_interface& settings) {
    return static_cast<std::size_t>(settings.get_int(lt::settings_pack::hashing_threads)) * 2 *
           hashing::kMaxLanes;
}

class DiskIo final : public Disk {
  public:
    DiskIo(lt::io_context& network, const lt::settings_interface& settings, std::shared_ptr<DiskTimes> times)
        : network_(network),
          settings_(settings),
          times_(std::move(times)),
          checks_(network, pieces_of_checks(settings)),
          files_(static_cast<unsigned>(std::max(1, settings.get_int(lt::settings_pack::aio_threads))),
                 "files"),
          reader_(network, cache_, files_),
          writer_(network, cache_, times_->write,
                  [this](Slot& slot, piece_index_t piece) { start_waiting_hashes(slot, piece); }),
          hashes_(static_cast<unsigned>(settings.get_int(lt::settings_pack::hashing_threads)),
                  times_->piece_hash, [this](std::vector<HashJob> jobs) {
                      boost::asio::post(network_, [jobs = std::move(jobs)] { hashed(jobs); });
                  }) {
        settings_updated();
    }

    lt::storage_holder new_torrent(const lt::storage_params& params,
                                   const std::shared_ptr<void>& torrent) override {
        const bool is_stripe = next_stripe_ && next_stripe_->info_hash == params.info_hash;
        auto slot = is_stripe ? std::exchange(next_stripe_, nullptr) : std::make_shared<Slot>();
        const auto on_loss = [this, info_hash = params.info_hash](const std::string& path, int reason) {
            const Lock lock(lost_mutex_);
            lost_writes_.push_back({info_hash, path, reason});
        };
        slot->storage = is_stripe ? slot->shared->storage()
                                  : std::make_shared<Storage>(params, open_files_, on_loss,
                                                              std::exchange(next_draft_, {}));
        slot->info_hash = params.info_hash;
        slot->torrent = torrent;
        if (unused_slots_.empty()) {
            slots_.push_back(nullptr);
            unused_slots_.reserve(slots_.size());  // so that remove_torrent can't fail
            unused_slots_.push_back(slots_.size() - 1);
        }
        const std::size_t index = unused_slots_.back();
        unused_slots_.pop_back();
        slots_[index] = std::move(slot);
        return {storage_index_t(static_cast<std::uint32_t>(index)), *this};
    }

    void remove_torrent(storage_index_t index) override {
        const SlotPointer slot = std::move(slots_[static_cast<std::uint32_t>(index)]);
        cache_.drop(slot.get());
        close_to_stripes(*slot);
        if (!slot->is_stripe()) slot->storage->retire();
        unused_slots_.push_back(static_cast<std::uint32_t>(index));
    }

    void tick() override {
        cache_.expire();
        constexpr std::chrono::seconds kMaxIdleTime{3};
        if (const auto now = std::chrono::steady_clock::now(); now >= close_idle_at_) {
            close_idle_at_ = now + kMaxIdleTime;
            if (open_files_.has_many()) files_.add([this] { open_files_.close_idle(); });
        }
    }
    [[nodiscard]] Traffic traffic() const override { return {received_, sent_}; }
    std::vector<LostWrite> take_lost_writes() override {
        const Lock lock(lost_mutex_);
        return std::exchange(lost_writes_, {});
    }
    void share(const lt::torrent_handle& torrent,
               std::function<void(std::shared_ptr<SharedContent>)> opened) override;
    void expect_stripe(const lt::sha1_hash& info_hash, std::shared_ptr<SharedContent> content,
                       const Stripe& stripe) override {
        next_stripe_ = std::make_shared<Slot>();
        next_stripe_->info_hash = info_hash;
        next_stripe_->shared = std::move(content);
        next_stripe_->stripe = stripe;
    }

    void expect_draft(DraftHooks hooks) override { next_draft_ = std::move(hooks); }

    void record_writes(const lt::torrent_handle& torrent, std::shared_ptr<WrittenFiles> written) override {
        for (const SlotPointer& slot : slots_)
            if (slot && slot->torrent.lock() == torrent.native_handle())
                alone<int>(
                    slot, [written](Storage& storage, int&) { storage.record_writes(written); }, [](int) {});
    }

    void check_piece(const lt::torrent_handle& torrent, piece_index_t piece, const std::string& expected,
                     const std::function<void(const std::string&)>& done) override {
        const auto check = [piece, expected](Storage& storage, std::string& path) {
            path = find_damage(storage, piece, expected);
        };
        for (const SlotPointer& slot : slots_)
            if (slot && slot->torrent.lock() == torrent.native_handle())
                slot->gate.shared([=, this] { run_job<std::string>(files_, network_, slot, check, done); });
    }

    void async_read(storage_index_t index, const lt::peer_request& request, BlockReader::Handler handler,
                    disk_job_flags_t) override {
        ++sent_;
        if (reader_.read(at(index), at(index)->locate(request), std::move(handler))) writer_.write_gathered();
    }
    bool async_write(storage_index_t index, const lt::peer_request& request, const char* data,
                     std::shared_ptr<lt::disk_observer> observer, BlockWriter::Handler handler,
                     disk_job_flags_t) override {
        if (observer) ++received_;  // only a block from a peer has one
        return writer_.write(at(index), at(index)->locate(request), data, observer, std::move(handler));
    }
    void async_hash(
        storage_index_t index, piece_index_t piece, lt::span<lt::sha256_hash> blocks, disk_job_flags_t flags,
        std::function<void(piece_index_t, const lt::sha1_hash&, const storage_error&)> handler) override;
    void async_hash2(
        storage_index_t index, piece_index_t piece, int start, disk_job_flags_t flags,
        std::function<void(piece_index_t, const lt::sha256_hash&, const storage_error&)> handler) override;

    void async_move_storage(
        storage_index_t index, std::string folder, lt::move_flags_t flags,
        std::function<void(lt::status_t, const std::string&, const storage_error&)> handler) override {
        struct Result {
            lt::status_t status{};
            storage_error error;
        };
        alone<Result>(
            at(index),
            [folder = std::move(folder), flags](Storage& storage, Result& result) {
                result.status = move_files(storage, folder, flags, result.error);
            },
            [slot = at(index), handler = std::move(handler)](const Result& result) {
                handler(result.status, slot->storage->folder(), result.error);
            });
    }

    void async_release_files(storage_index_t index, std::function<void()> handler) override {
        alone<int>(
            at(index), [](Storage& storage, int&) { storage.close_files(); },
            [handler = std::move(handler)](int) {
                if (handler) handler();
            });
    }

    void async_stop_torrent(storage_index_t index, std::function<void()> handler) override {
        checks_.leave(at(index).get());
        close_to_stripes(*at(index));
        async_release_files(index, std::move(handler));
    }

    void async_check_files(storage_index_t index, const lt::add_torrent_params* resume,
                           lt::aux::vector<std::string, lt::file_index_t> links,
                           std::function<void(lt::status_t, const storage_error&)> handler) override {
        struct Result {
            lt::status_t status{};
            storage_error error;
        };
        std::vector<std::string> paths(links.begin(), links.end());
        close_to_stripes(*at(index));
        alone<Result>(
            at(index),
            [resume, paths = std::move(paths)](Storage& storage, Result& result) {
                result.status = check_files(storage, resume, paths, result.error);
            },
            [this, torrent = at(index).get(), handler = std::move(handler)](const Result& result) {
                if (!torrent->is_stripe()) torrent->shared = nullptr;
                if ((result.status & ~disk_status::oversized_file) != disk_status::need_full_check)
                    return handler(result.status, result.error);
                checks_.wait(torrent, [handler, result, guard = boost::asio::make_work_guard(network_)] {
                    handler(result.status, result.error);
                });
            });
    }

    void async_rename_file(
        storage_index_t index, lt::file_index_t file, std::string name,
        std::function<void(const std::string&, lt::file_index_t, const storage_error&)> handler) override {
        alone<storage_error>(
            at(index),
            [file, name](Storage& storage, storage_error& error) { rename_file(storage, file, name, error); },
            [file, name, handler = std::move(handler)](const storage_error& error) {
                handler(name, file, error);
            });
    }

    void async_delete_files(storage_index_t index, lt::remove_flags_t what,
                            std::function<void(const storage_error&)> handler) override {
        cancel_hashes(at(index));
        close_to_stripes(*at(index));
        alone<storage_error>(
            at(index), [what](Storage& storage, storage_error& error) { remove_files(storage, what, error); },
            [handler = std::move(handler)](const storage_error& error) { handler(error); });
    }

    void async_set_file_priority(
        storage_index_t index, lt::aux::vector<lt::download_priority_t, lt::file_index_t> choices,
        std::function<void(const storage_error&, lt::aux::vector<lt::download_priority_t, lt::file_index_t>)>
            handler) override {
        struct Result {
            lt::aux::vector<lt::download_priority_t, lt::file_index_t> choices;
            storage_error error;
        };
        close_to_stripes(*at(index));
        alone<Result>(
            at(index),
            [choices = std::move(choices)](Storage& storage, Result& result) {
                result.choices = choices;
                choose_files(storage, result.choices, result.error);
            },
            [handler = std::move(handler)](const Result& result) { handler(result.error, result.choices); });
    }

    void async_clear_piece(storage_index_t index, piece_index_t piece,
                           std::function<void(piece_index_t)> handler) override {
        alone<int>(
            at(index), [](Storage&, int&) {}, [piece, handler = std::move(handler)](int) { handler(piece); });
    }

    void update_stats_counters(lt::counters&) const override {}

    std::vector<lt::open_file_state> get_status(storage_index_t) const override { return {}; }

    void abort(bool) override {
        writer_.write_gathered();
        checks_.leave(nullptr);
        give_up(hashes_.cancel(nullptr));
    }

    void submit_jobs() override {}

    void settings_updated() override {
        open_files_.limit(
            static_cast<std::size_t>(std::max(1, settings_.get_int(lt::settings_pack::file_pool_size))));
        writer_.limit(settings_.get_int(lt::settings_pack::max_queued_disk_bytes));
    }

  private:
    [[nodiscard]] const SlotPointer& at(storage_index_t index) const {
        return slots_[static_cast<std::uint32_t>(index)];
    }

    /// Runs `work` on a thread for files while no other job of the torrent runs, then `report` on the network
    /// thread. A stripe skips `work`, because the files belong to the whole torrent.
    template <typename Result, typename Work, typename Report>
    void alone(const SlotPointer& slot, Work work, Report report) {
        slot->gate.exclusive([this, slot, work = std::move(work), report = std::move(report)] {
            if (!slot->is_stripe()) cache_.drop(slot.get());
            run_job<Result>(
                files_, network_, slot,
                [work, &slot = *slot](Storage& storage, Result& result) {
                    if (slot.is_stripe()) return;
                    if (slot.shared) slot.shared->wait_for_writes();
                    storage.exclusively([&] { work(storage, result); });
                },
                report);
        });
        // Those before it are not to wait for more of their kind.
        writer_.write_gathered();
    }

    static void close_to_stripes(const Slot& slot) {
        if (slot.shared && !slot.is_stripe()) slot.shared->close();
    }

    void start_waiting_hashes(Slot& slot, piece_index_t piece);
    /// Queues a job whose piece is completely written.
    void queue_hash(Slot& slot, HashJob job);
    void hash(const SlotPointer& slot, HashJob job);
    void start_hash(const SlotPointer& slot, HashJob job);
    /// Those of the torrent that no thread has begun, and those that are still to come: its content goes.
    void cancel_hashes(const SlotPointer& slot);
    void give_up(std::vector<HashJob> jobs);
    static void hashed(const std::vector<HashJob>& jobs);

    lt::io_context& network_;
    const lt::settings_interface& settings_;
    std::shared_ptr<DiskTimes> times_;
    SegmentCache cache_;
    std::atomic<std::uint64_t> received_ = 0;
    std::atomic<std::uint64_t> sent_ = 0;
    SlotPointer next_stripe_;
    DraftHooks next_draft_;
    Mutex lost_mutex_;
    std::vector<LostWrite> lost_writes_ SHOAL_GUARDED_BY(lost_mutex_);
    OpenFiles open_files_;
    std::chrono::steady_clock::time_point close_idle_at_;
    std::vector<SlotPointer> slots_;
    std::vector<std::size_t> unused_slots_;
    CheckLine checks_;

    // The threads last: they end before what they use.
    ThreadPool files_;
    ThreadPool write_back_{1, "write-back"};  ///< a full queue of the device blocks it
    BlockReader reader_;
    BlockWriter writer_;
    HashQueue hashes_;
};

void DiskIo::share(const lt::torrent_handle& torrent,
                   std::function<void(std::shared_ptr<SharedContent>)> opened) {
    const auto found = std::find_if(slots_.begin(), slots_.end(),
                                    [hash = torrent.info_hashes().v1](const SlotPointer& slot) {
                                        return slot && slot->info_hash == hash;
                                    });
    if (found == slots_.end()) return opened(nullptr);
    close_to_stripes(**found);
    alone<int>(
        *found, [](Storage&, int&) {},
        [slot = *found, torrent, opened = std::move(opened)](int) {
            // A job that waits behind this one would have closed the content, had it been open.
            if (slot->gate.has_waiting_exclusive() || !torrent.in_session()) return opened(nullptr);
            slot->shared =
                std::make_shared<SharedContent>(slot->storage, torrent.torrent_file(),
                                                torrent.status(lt::torrent_handle::query_pieces).pieces);
            opened(slot->shared);
        });
}

void DiskIo::async_hash(
    storage_index_t index, piece_index_t piece, lt::span<lt::sha256_hash> blocks, disk_job_flags_t flags,
    std::function<void(piece_index_t, const lt::sha1_hash&, const storage_error&)> handler) {
    const SlotPointer& slot = at(index);
    HashJob job;
    job.storage = slot->storage;
    job.piece = slot->stripe.to_whole(piece);
    job.offset = slot->storage->offset_of(job.piece, 0);
    job.v1_bytes = (flags & lt::disk_interface::v1_hash) ? slot->storage->piece_size(job.piece) : 0;
    job.v2_bytes = blocks.empty() ? 0 : slot->storage->files().piece_size2(piece);
    job.blocks = blocks;
    job.in_order = bool(flags & lt::disk_interface::sequential_access);
    job.done = [this, &slot = *slot, piece, handler = std::move(handler)](const HashJob& done) {
        // What is cached need not be what the other session has written and verified.
        if (slot.shared && done.segments.empty())
            cache_.drop(&slot, done.offset, done.offset + done.v1_bytes);
        handler(piece, done.digest, slot.reported(done.error));
        if (const auto& on_hashed = slot.storage->draft().on_hashed; on_hashed && !done.error)
            on_hashed(static_cast<std::uint32_t>(static_cast<int>(done.piece)),
                      done.digest.to_string() == manifest::kPlaceholderHash);
        if (slot.storage->draft().write_back && !done.in_order)
            write_back_.add(
                [storage = slot.storage, offset = done.offset, bytes = slot.storage->piece_size(done.piece)] {
                    storage->write_back(offset, bytes);
                });
    };
    hash(slot, std::move(job));
}

void DiskIo::async_hash2(
    storage_index_t index, piece_index_t piece, int start, disk_job_flags_t,
    std::function<void(piece_index_t, const lt::sha256_hash&, const storage_error&)> handler) {
    const SlotPointer& slot = at(index);
    auto digest = std::make_shared<lt::sha256_hash>();
    HashJob job;
    job.storage = slot->storage;
    job.piece = piece;
    job.offset = slot->storage->offset_of(piece, start);
    job.v2_bytes = std::min<std::int64_t>(kBlock, slot->storage->files().piece_size2(piece) - start);
    job.blocks = lt::span<lt::sha256_hash>(*digest);
    job.done = [digest, handler = std::move(handler)](const HashJob& done) {
        handler(done.piece, *digest, done.error);
    };
    hash(slot, std::move(job));
}

void DiskIo::hash(const SlotPointer& slot, HashJob job) {
    if (job.in_order) checks_.piece_begun();
    job.done = [this, slot, done = std::move(job.done),
                guard = boost::asio::make_work_guard(network_)](const HashJob& result) {
        done(result);
        slot->gate.finished();
        if (result.in_order) checks_.piece_done();
    };
    slot->gate.shared([this, slot, kept = std::make_shared<HashJob>(std::move(job))] {
        start_hash(slot, std::move(*kept));
    });
}

void DiskIo::start_hash(const SlotPointer& slot, HashJob job) {
    if (slot->deleted) {
        std::vector<HashJob> jobs;
        jobs.push_back(std::move(job));
        return give_up(std::move(jobs));
    }
    if (!slot->writing.contains(job.piece)) return queue_hash(*slot, std::move(job));
    const piece_index_t piece = job.piece;
    slot->hashes_waiting.emplace(piece, std::move(job));
    writer_.write_gathered();
}

void DiskIo::start_waiting_hashes(Slot& slot, piece_index_t piece) {
    const auto [first, last] = slot.hashes_waiting.equal_range(piece);
    for (auto job = first; job != last; ++job) queue_hash(slot, std::move(job->second));
    slot.hashes_waiting.erase(first, last);
}

void DiskIo::queue_hash(Slot& slot, HashJob job) {
    const auto finish = [&] { boost::asio::post(network_, [job = std::move(job)] { job.done(job); }); };
    if (slot.shared && slot.shared->verified(job.piece)) {
        job.digest = slot.shared->info().hash_for_piece(job.piece);
        return finish();
    }
    // A piece without a known checksum would be accepted with the hole that a failed write has left.
    if (slot.failed_write && slot.storage->draft().checksums) {
        job.error = slot.failed_write;
        return finish();
    }
    if (slot.shared)
        job.conclude = [&shared = *slot.shared, writer = slot.writer()](HashJob& done) {
            shared.conclude(done, writer);
        };
    const bool from_memory =
        !job.in_order && !cache_.exhausted() && job.offset == slot.storage->offset_of(job.piece, 0);
    for (std::int64_t at = 0; from_memory && at < std::max(job.v1_bytes, job.v2_bytes); at += kSegment) {
        Segment::Pointer segment = cache_.find(&slot, job.offset + at);
        const bool fresh = segment && !segment->from_files &&
                           segment->has(segment->offset(), segment->size()) &&
                           !std::exchange(segment->hashed, true);
        job.segments.push_back(fresh ? std::move(segment) : nullptr);
    }
    hashes_.add(std::move(job));
}

void DiskIo::cancel_hashes(const SlotPointer& slot) {
    slot->deleted = true;
    std::vector<HashJob> jobs = hashes_.cancel(slot->storage.get());
    for (auto& [piece, job] : slot->hashes_waiting) jobs.push_back(std::move(job));
    slot->hashes_waiting.clear();
    give_up(std::move(jobs));
}

void DiskIo::give_up(std::vector<HashJob> jobs) {
    if (jobs.empty()) return;
    for (HashJob& job : jobs) job.error.ec = boost::asio::error::operation_aborted;
    boost::asio::post(network_, [jobs = std::move(jobs)] { hashed(jobs); });
}

void DiskIo::hashed(const std::vector<HashJob>& jobs) {
    for (const HashJob& job : jobs) job.done(job);
}

class DiskTicker final : public lt::plugin {
  public:
    explicit DiskTicker(std::shared_ptr<Disk*> disk) : disk_(std::move(disk)) {}
    lt::feature_flags_t implemented_features() override { return tick_feature; }
    void on_tick() override { (*disk_)->tick(); }

  private:
    std::shared_ptr<Disk*> disk_;
};

}  // namespace

std::shared_ptr<Disk*> use_disk_io(lt::session_params& params, std::shared_ptr<DiskTimes> times) {
    auto where = std::make_shared<Disk*>();
    params.disk_io_constructor = [where, times = std::move(times)](lt::io_context& network,
                                                                   const lt::settings_interface& settings,
                                                                   lt::counters& counters) {
        auto disk = make_disk_io(network, settings, counters, times);
        *where = disk.get();
        return disk;
    };
    params.extensions.push_back(std::make_shared<DiskTicker>(where));
    return where;
}

std::unique_ptr<Disk> make_disk_io(lt::io_context& network, const lt::settings_interface& settings,
                                   lt::counters&, std::shared_ptr<DiskTimes> times) {
    return std::make_unique<DiskIo>(network, settings, std::move(times));
}

}  // namespace shoal::client::disk
