#include "client/session/disk/storage.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstring>
#include <utility>

#include "client/session/disk/disk_io.hpp"
#include "client/session/disk/libtorrent_versions.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/posix/link_file.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/text/hex.hpp"
#include "hashing/holes.hpp"

namespace shoal::client::disk {
namespace {

constexpr int kPartsIndex = -1;  // in OpenFiles

/// The first `bytes` of what `parts` still holds; consumes nothing.
std::size_t take(std::span<iovec> parts, std::int64_t bytes, iovec* out, std::size_t most) {
    std::size_t count = 0;
    for (const iovec& part : parts) {
        if (bytes == 0 || count == most) break;
        const auto size = std::min(bytes, static_cast<std::int64_t>(part.iov_len));
        out[count++] = {part.iov_base, static_cast<std::size_t>(size)};
        bytes -= size;
    }
    return count;
}

}  // namespace

void fail(lt::storage_error& error, int reason, lt::file_index_t file, lt::operation_t operation) {
    error = lt::storage_error(lt::error_code(reason, lt::generic_category()), file, operation);
}

Storage::Storage(const lt::storage_params& params, OpenFiles& open_files, OnLoss on_loss, DraftHooks draft)
    : files_(params.files),
      renamed_(renamed_files_of(params)),
      open_files_(open_files),
      piece_length_(params.files.piece_length()),
      total_size_(params.files.total_size()),
      read_only_(params.mode == kReadOnly),
      draft_(std::move(draft)),
      folder_(params.path),
      parts_name_(fmt::format(".{}.parts", hex(params.info_hash.to_string()))),
      choices_(params.priorities) {
    losses_->report = std::move(on_loss);
    if (draft_.written) record_writes(draft_.written);
}

void Storage::record_writes(std::shared_ptr<WrittenFiles> written) {
    padding_.clear();
    for (const lt::file_index_t file : files_.file_range())
        if (files_.pad_file_at(file)) padding_.push_back(file);
    // If libtorrent counts other files than the owner does, that finds the files changed and hashes them.
    if (recorded_number(files_.end_file()) == written->parts_file()) recorded_ = std::move(written);
}

std::size_t Storage::recorded_number(lt::file_index_t file) const {
    const auto before = std::lower_bound(padding_.begin(), padding_.end(), file) - padding_.begin();
    return static_cast<std::size_t>(static_cast<int>(file) - before);
}

void Storage::Losses::add(const std::string& path, int reason) {
    discard_damaged(path);
    // The report names the file, so it must precede the errors of later reads and writes.
    if (report) report(path, reason);
    error_number = reason;
}

bool Storage::intact(lt::storage_error& error) const {
    const int reason = losses_->error_number;
    if (reason != 0) fail(error, reason, lt::file_index_t(0), lt::operation_t::file_write);
    return reason == 0;
}

void Storage::write_failed(const std::string& path, int reason) const {
    if (reports_errors_late(path)) losses_->add(path, reason);
}

void Storage::exclusively(const std::function<void()>& job) {
    const Lock first(turnstile_);
    exclusive_ = true;
    const std::unique_lock alone(in_use_);
    job();
    exclusive_ = false;
}

std::shared_lock<std::shared_mutex> Storage::enter(Wait wait, lt::storage_error& error) const {
    std::shared_lock lock(in_use_, std::defer_lock);
    if (wait == Wait::kYes) {
        const Lock after_exclusive_jobs(turnstile_);
        lock.lock();
    } else if (exclusive_ || !lock.try_lock()) {
        return {};
    }
    if (!intact(error)) return {};
    if (!retired_) return lock;
    fail(error, ECANCELED, lt::file_index_t(0), lt::operation_t::file_open);
    return {};
}

void Storage::retire() {
    exclusively([this] {
        retired_ = true;
        close_files();
    });
}

int Storage::piece_size(lt::piece_index_t piece) const {
    return static_cast<int>(std::min<std::int64_t>(piece_length_, total_size_ - offset_of(piece, 0)));
}

std::int64_t Storage::offset_of(lt::piece_index_t piece, int start) const {
    return std::int64_t{static_cast<int>(piece)} * piece_length_ + start;
}

void Storage::for_each_extent(std::int64_t offset, std::int64_t bytes,
                              const std::function<bool(const Extent&)>& visit) const {
    for (lt::file_index_t file = files_.file_index_at_offset(offset); bytes > 0 && file < files_.end_file();
         ++file) {
        const std::int64_t in_file = offset - files_.file_offset(file);
        const std::int64_t here = std::min(bytes, files_.file_size(file) - in_file);
        if (here <= 0) continue;
        if (!visit({file, in_file, offset, here})) return;
        offset += here;
        bytes -= here;
    }
}

bool Storage::in_parts(lt::file_index_t file) const {
    const auto index = static_cast<std::size_t>(static_cast<int>(file));
    return index < in_parts_.size() && in_parts_[index];
}

bool Storage::wanted(lt::file_index_t file) const {
    return file >= choices_.end_index() || choices_[file] != lt::dont_download;
}

void Storage::mark_in_parts(lt::file_index_t file, bool in_parts) {
    in_parts_.resize(static_cast<std::size_t>(files().num_files()));
    in_parts_[static_cast<std::size_t>(static_cast<int>(file))] = in_parts;
}

void Storage::set_choice(lt::file_index_t file, lt::download_priority_t choice) {
    if (file >= choices_.end_index())
        choices_.resize(static_cast<std::size_t>(static_cast<int>(file)) + 1, lt::default_priority);
    choices_[file] = choice;
}

void Storage::set_folder(std::string folder) {
    folder_ = std::move(folder);
    written_ = false;  // what is opened from now on is opened by its new name
}

mode_t Storage::permissions(lt::file_index_t file) const {
    return files_.file_flags(file) & lt::file_storage::flag_executable ? 0777 : 0666;
}

std::string Storage::folder() const {
    return follow_link_file(folder_);
}

std::string Storage::path_of(lt::file_index_t file) const {
    return files().file_path(file, folder());
}

std::string Storage::parts_path() const {
    return folder() + "/" + parts_name_;
}

OpenFiles::File Storage::create(int index, const std::string& path, std::int64_t size, mode_t mode) {
    const Lock lock(creating_);
    if (OpenFiles::File known = open_files_.find(this, index, true)) return known;
    const std::size_t number =
        recorded_number(index == kPartsIndex ? files_.end_file() : lt::file_index_t(index));
    return open_files_.create(this, index, {path, size, mode, recorded_, number, folder()},
                              [losses = losses_, path](int reason) { losses->add(path, reason); });
}

OpenFiles::File Storage::open(lt::file_index_t file, bool for_writing, lt::storage_error& error) {
    if (for_writing && read_only_) {
        fail(error, EROFS, file, lt::operation_t::file_open);
        return {};
    }
    const int index = static_cast<int>(file);
    if (OpenFiles::File known = open_files_.find(this, index, for_writing)) return known;
    OpenFiles::File opened = for_writing
                                 ? create(index, path_of(file), files_.file_size(file), permissions(file))
                                 : open_files_.open(this, index, path_of(file));
    if (!opened) fail(error, errno, file, lt::operation_t::file_open);
    return opened;
}

OpenFiles::File Storage::open_parts(lt::file_index_t file, bool for_writing, lt::storage_error& error) {
    if (OpenFiles::File known = open_files_.find(this, kPartsIndex, for_writing)) return known;
    OpenFiles::File opened = for_writing ? create(kPartsIndex, parts_path(), files_.total_size(), 0600)
                                         : open_files_.open(this, kPartsIndex, parts_path());
    if (!opened) fail(error, errno, file, lt::operation_t::file_open);
    return opened;
}

Storage::Done Storage::read(std::int64_t offset, std::span<char> out, Wait wait, lt::storage_error& error) {
    const auto lock = enter(wait, error);
    if (!lock) return error ? Done::kFailed : Done::kWouldWait;
    Done done = Done::kYes;
    for_each_extent(offset, static_cast<std::int64_t>(out.size()), [&](const Extent& extent) {
        done = read_extent(extent, out.data() + (extent.in_torrent - offset), wait, error);
        return done == Done::kYes;
    });
    return done;
}

bool Storage::is_used_once(const Extent& extent) const {
    constexpr int kManyFiles = 2000;
    return files_.num_files() > kManyFiles && extent.bytes == files_.file_size(extent.file) &&
           !in_parts(extent.file);
}

bool Storage::write_new_file(const Extent& extent, std::span<iovec> parts, lt::storage_error& error) {
    const std::string path = path_of(extent.file);
    FileDescriptor file(
        ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, permissions(extent.file)));
    if (file.get() < 0) return false;
    if (const int reason = write_at(file.get(), 0, parts)) {
        write_failed(path, reason);
        fail(error, reason, extent.file, lt::operation_t::file_write);
        return true;
    }
    if (recorded_) recorded_->reset(recorded_number(extent.file), stamp_of_open_file(file.get()));
    if (file.close() != 0) {
        losses_->add(path, errno);
        intact(error);
    }
    return true;
}

Storage::Done Storage::read_extent(const Extent& extent, char* out, Wait wait, lt::storage_error& error) {
    if (files_.pad_file_at(extent.file)) {
        std::memset(out, 0, static_cast<std::size_t>(extent.bytes));
        return Done::kYes;
    }
    if (is_used_once(extent)) {
        const FileDescriptor once(::open(path_of(extent.file).c_str(), O_RDONLY | O_CLOEXEC));
        const iovec whole{out, static_cast<std::size_t>(extent.bytes)};
        // The ordinary way below explains a failure.
        if (::preadv2(once.get(), &whole, 1, 0, wait == Wait::kNo ? RWF_NOWAIT : 0) == extent.bytes)
            return Done::kYes;
    }
    const bool parts = in_parts(extent.file);
    const OpenFiles::File file =
        parts ? open_parts(extent.file, false, error) : open(extent.file, false, error);
    if (!file) return Done::kFailed;
    std::int64_t at = parts ? extent.in_torrent : extent.in_file;
    auto left = static_cast<std::size_t>(extent.bytes);
    while (left > 0) {
        const iovec part{out, left};
        const ssize_t got = ::preadv2(file->descriptor(), &part, 1, at, wait == Wait::kNo ? RWF_NOWAIT : 0);
        if (got < 0 && errno == EINTR) continue;
        // A file system that can't tell, or a page that is on its way: somebody else waits for it.
        if (wait == Wait::kNo && (got < 0 || static_cast<std::size_t>(got) < left)) return Done::kWouldWait;
        if (got < 0) {
            fail(error, errno, extent.file, lt::operation_t::file_read);
            return Done::kFailed;
        }
        if (got == 0) {
            error = lt::storage_error(lt::errors::file_too_short, extent.file, lt::operation_t::file_read);
            return Done::kFailed;
        }
        out += got;
        at += got;
        left -= static_cast<std::size_t>(got);
    }
    return Done::kYes;
}

bool Storage::untouched(std::int64_t offset, std::int64_t bytes, Wait wait, lt::storage_error& error) const {
    const auto lock = enter(wait, error);
    if (!lock) return false;
    for_each_extent(offset, bytes, [&](const Extent& extent) {
        const OpenFiles::File file = open_files_.find(this, static_cast<int>(extent.file), false);
        const bool theirs = file && !file->writable() && !file->as_opened();
        // Looked at last: who writes says so before.
        if (theirs && !written_)
            error = lt::storage_error(lt::errors::mismatching_file_timestamp, extent.file,
                                      lt::operation_t::file_read);
        return !error;
    });
    return !error;
}

void Storage::write(std::int64_t offset, std::span<const iovec> parts, std::int64_t bytes,
                    lt::storage_error& error) {
    const auto lock = enter(Wait::kYes, error);
    if (!lock) return;
    written_ = true;
    std::vector<iovec> rest(parts.begin(), parts.end());
    std::span<iovec> left(rest);
    for_each_extent(offset, bytes, [&](const Extent& extent) {
        if (!files_.pad_file_at(extent.file)) write_extent(extent, left, error);
        left = consume(left, extent.bytes);
        return !error;
    });
}

void Storage::write_extent(const Extent& extent, std::span<iovec> parts, lt::storage_error& error) {
    std::vector<iovec> here(parts.size());
    here.resize(take(parts, extent.bytes, here.data(), here.size()));
    if (!read_only_ && is_used_once(extent) && write_new_file(extent, here, error)) return;
    const bool to_parts = in_parts(extent.file);
    const OpenFiles::File file =
        to_parts ? open_parts(extent.file, true, error) : open(extent.file, true, error);
    if (!file) return;
    const std::int64_t at = to_parts ? extent.in_torrent : extent.in_file;
    if (const int reason = file->write(at, here, extent.bytes)) {
        write_failed(to_parts ? parts_path() : path_of(extent.file), reason);
        fail(error, reason, extent.file, lt::operation_t::file_write);
    }
}

bool Storage::is_hole(std::int64_t offset, std::int64_t bytes) {
    lt::storage_error ignored;
    const auto lock = enter(Wait::kYes, ignored);
    if (!lock) return false;
    bool hole = true;
    for_each_extent(offset, bytes, [&](const Extent& extent) {
        if (files_.pad_file_at(extent.file)) return true;
        const bool searched = !in_parts(extent.file) &&
                              std::cmp_greater_equal(files_.file_size(extent.file), hashing::kMinSparseFile);
        const OpenFiles::File file = searched ? open(extent.file, false, ignored) : nullptr;
        hole = file && hashing::is_hole(file->descriptor(), static_cast<std::uint64_t>(extent.in_file),
                                        static_cast<std::uint64_t>(extent.bytes));
        return hole;
    });
    return hole;
}

void Storage::will_read(std::int64_t offset, std::int64_t bytes) {
    for_each_extent(offset, bytes, [&](const Extent& extent) {
        if (files_.pad_file_at(extent.file) || in_parts(extent.file)) return true;
        lt::storage_error ignored;  // the read itself will tell
        if (const OpenFiles::File file = open(extent.file, false, ignored)) {
            ::posix_fadvise(file->descriptor(), extent.in_file, extent.bytes, POSIX_FADV_WILLNEED);
        }
        return true;
    });
}

void Storage::write_back(std::int64_t offset, std::int64_t bytes) {
    lt::storage_error retired;
    const auto lock = enter(Wait::kYes, retired);
    if (!lock) return;
    for_each_extent(offset, bytes, [&](const Extent& extent) {
        if (const OpenFiles::File file = open_files_.find(this, static_cast<int>(extent.file), true))
            ::sync_file_range(file->descriptor(), extent.in_file, extent.bytes, SYNC_FILE_RANGE_WRITE);
        return true;
    });
}

void Storage::close_files() {
    open_files_.close_all(this);
}

}  // namespace shoal::client::disk
