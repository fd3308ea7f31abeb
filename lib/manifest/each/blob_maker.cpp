#include "manifest/each/blob_maker.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <span>
#include <utility>

#include "common/posix/file_descriptor.hpp"
#include "common/posix/file_io.hpp"
#include "hashing/kernel_choice.hpp"
#include "hashing/piece_hasher.hpp"
#include "manifest/create.hpp"
#include "manifest/each/collect_results.hpp"
#include "manifest/manifest.hpp"
#include "manifest/private_paths.hpp"

namespace shoal::each {
namespace {

Finished begin(const Blob& blob) {
    Finished out;
    out.result.name = blob.name;
    out.result.size = blob.size;
    out.stamp = blob.stamp;
    return out;
}

void fail(Finished& out, const Error& error) {
    out.result.outcome = Outcome::kFailed;
    out.result.manifest.clear();
    out.result.error = error;
}

/// The whole file, which must still be as it was listed when all of it is read.
std::optional<Error> read_whole(const Blob& blob, std::byte* out) {
    // Nonblocking, so that a FIFO put in the file's place cannot hang us.
    const FileDescriptor file(::open(blob.path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    if (file.get() < 0) return file_error(blob.path, errno);
    std::size_t done = 0;
    while (done < blob.size) {
        const ssize_t n = ::read(file.get(), out + done, blob.size - done);
        if (n < 0 && errno == EINTR) continue;
        if (n < 0) return file_error(blob.path, errno);
        if (n == 0) break;
        done += static_cast<std::size_t>(n);
    }
    struct stat status {};
    if (::fstat(file.get(), &status) != 0) return file_error(blob.path, errno);
    if (done == blob.size &&
        FileStamp::of(status).size_and_time() == FileStamp{blob.size, 0, blob.modified}) {
        return std::nullopt;
    }
    return Error(ExitCode::kFileSystem, blob.path, "the file changed while it was hashed",
                 "try again when nothing is writing to it");
}

}  // namespace

bool BlobMaker::is_small(const Blob& blob) const {
    return blob.single_file && !blob.trouble && !blob.executable && !blob.is_private &&
           options_.create.format == manifest::Format::kV1 &&
           blob.size <= manifest::choose_piece_size(options_.create);
}

void BlobMaker::make_small(std::span<const Blob> blobs, SmallFiles& files, std::vector<Finished>& out) const {
    const std::vector<SmallFiles::Hashed>& hashed = files.hash(blobs);
    manifest::CreateOptions create = options_.create;
    hashing::PieceHashes hashes;
    for (std::size_t i = 0; i < blobs.size(); ++i) {
        Finished& finished = out.emplace_back(begin(blobs[i]));
        try {
            if (hashed[i].trouble) throw *hashed[i].trouble;
            create.name = blobs[i].name;
            hashes.sha1.assign(1, hashed[i].sha1);
            put(blobs[i], manifest::create_manifest_from_hashes(create, blobs[i].size, hashes), finished);
        } catch (const Error& error) {
            fail(finished, error);
        }
    }
}

Finished BlobMaker::make(const Blob& blob, unsigned threads,
                         const manifest::CreateProgressFunction& progress) const {
    Finished out = begin(blob);
    try {
        if (blob.trouble) throw *blob.trouble;
        manifest::CreateOptions create = options_.create;
        create.content = blob.path;
        if (blob.whole) create.include.clear();
        create.threads = threads;
        put(blob, manifest::create_manifest(create, progress), out);
    } catch (const Error& error) {
        if (error.code() == ExitCode::kInterrupted) throw;
        fail(out, error);
    }
    return out;
}

void BlobMaker::put(const Blob& blob, manifest::CreatedManifest created, Finished& out) const {
    const std::string name = blob.name + ".torrent";
    out.result.manifest = folder_.path_of(name);
    out.result.info_hash_v1 = std::move(created.info_hash_v1);
    out.result.info_hash_v2 = std::move(created.info_hash_v2);
    out.result.warnings = std::move(created.warnings);
    out.result.outcome = Outcome::kCreated;
    if (const auto there = folder_.was_empty() ? std::nullopt : folder_.look(name)) {
        const bool same = there->size == created.bytes.size() &&
                          read_file(out.result.manifest, manifest::kMaxManifestBytes) == created.bytes;
        out.result.outcome = same ? Outcome::kUnchanged : Outcome::kReplaced;
        if (same) return;
        if (!options_.force && !is_ours_(name)) throw replaceable_error(out.result.manifest);
    }
    out.staged = folder_.stage(name, created.bytes, out.result.outcome == Outcome::kReplaced,
                               manifest::manifest_file_mode(created.parsed));
}

const std::vector<SmallFiles::Hashed>& SmallFiles::hash(std::span<const Blob> files) {
    std::size_t total = 0;
    for (const Blob& blob : files) total += blob.size;
    if (total > room_) {
        memory_ = std::make_unique_for_overwrite<std::byte[]>(total);
        room_ = total;
    }
    results_.assign(files.size(), {});
    messages_.clear();
    owners_.clear();
    std::byte* out = memory_.get();
    for (std::size_t i = 0; i < files.size(); ++i) {
        results_[i].trouble = read_whole(files[i], out);
        if (results_[i].trouble) continue;
        messages_.push_back({out, files[i].size});
        owners_.push_back(i);
        out += files[i].size;
    }
    if (messages_.empty()) return results_;
    digests_.resize(messages_.size());
    const auto& kernels = hashing::KernelChoice::measured(hashing::Algorithm::kSha1);
    hashing::hash_messages(kernels.best(messages_.size()), messages_, digests_.front().data());
    for (std::size_t i = 0; i < owners_.size(); ++i) results_[owners_[i]].sha1 = digests_[i];
    return results_;
}

void ManifestWorkers::run(unsigned threads, const std::function<bool(std::vector<Finished>&)>& receive) {
    const std::vector<Task> tasks = plan();
    std::vector<SmallFiles> files(threads);
    const auto make = [&](std::size_t index, std::size_t thread, const std::stop_token& stop) {
        const Task& task = tasks[index];
        std::vector<Finished> out;
        task.small ? make_small(task, files[thread], out) : make_one(blobs_[task.first], stop, out);
        return out;
    };
    collect_results<Finished>(tasks.size(), threads, make, receive);
}

std::vector<ManifestWorkers::Task> ManifestWorkers::plan() const {
    constexpr std::uint64_t kBytes = 16u << 20;  // fills sixteen lanes with files of 1 MiB; a thread's memory
    constexpr std::size_t kFiles = 256;          // so that the last task is a short one
    std::vector<Task> tasks;
    std::uint64_t bytes = 0;  // of the last task
    for (std::size_t i = 0; i < blobs_.size(); ++i) {
        const bool small = maker_.is_small(blobs_[i]);
        const bool joins = small && !tasks.empty() && tasks.back().small && tasks.back().count < kFiles &&
                           bytes + blobs_[i].size <= kBytes;
        if (joins) {
            ++tasks.back().count;
        } else {
            tasks.push_back({i, 1, small});
            bytes = 0;
        }
        bytes += blobs_[i].size;
    }
    return tasks;
}

void ManifestWorkers::make_small(const Task& task, SmallFiles& files, std::vector<Finished>& out) {
    const auto blobs = std::span(blobs_).subspan(task.first, task.count);
    maker_.make_small(blobs, files, out);
    for (const Blob& blob : blobs) bytes_done_.fetch_add(blob.size, std::memory_order_relaxed);
}

void ManifestWorkers::make_one(const Blob& blob, const std::stop_token& stop, std::vector<Finished>& out) {
    std::uint64_t told = 0;
    const auto tell = [&](std::uint64_t bytes) {
        bytes_done_.fetch_add(bytes - told, std::memory_order_relaxed);
        told = bytes;
    };
    try {
        out.push_back(maker_.make(blob, 1, [&](const manifest::CreateProgress& done) {
            tell(std::min(done.bytes_done, blob.size));  // padding counts there
            return !stop.stop_requested();
        }));
        tell(blob.size);
    } catch (const Error&) {
        // Stopped in the middle: as if it had not begun.
    }
}

}  // namespace shoal::each
