#include "client/session/disk/parts_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>

#include "common/posix/copy_bytes.hpp"
#include "common/posix/file_descriptor.hpp"

namespace shoal::client::disk {
namespace {

constexpr std::size_t kCopyBytes = 256 << 10;

/// Copies the data of `from` between `begin` and `end`, without its holes, to the same offsets plus `shift`.
/// @return 0, or errno
int copy_data(int from, off_t begin, off_t end, int to, off_t shift) {
    while (true) {
        off_t in = ::lseek(from, begin, SEEK_DATA);
        if (in < 0) return errno == ENXIO ? 0 : errno;
        if (in >= end) return 0;
        const off_t hole = ::lseek(from, in, SEEK_HOLE);
        begin = hole < 0 ? end : std::min(hole, end);
        for (off_t out = in + shift; in < begin;) {
            const ssize_t copied = copy_bytes(from, in, to, out, static_cast<std::size_t>(begin - in));
            if (copied == 0) return EIO;
            if (copied < 0 && errno != EINTR) return errno;
        }
    }
}

/// Was anything written there, as far as the file system tells?
bool holds_data(int file, std::int64_t start, std::int64_t bytes) {
    const off_t data = ::lseek(file, start, SEEK_DATA);
    return data >= 0 && data < start + bytes;
}

bool copy_out(const Storage& storage, lt::file_index_t file, int parts, lt::storage_error& error) {
    const std::string path = storage.path_of(file);
    const std::string growing = growing_path(storage);
    const auto failed = [&](int reason, lt::operation_t operation) {
        fail(error, reason, file, operation);
        ::unlink(growing.c_str());
        return false;
    };
    if (const auto reason = create_parents(path)) return failed(reason.value(), lt::operation_t::mkdir);
    FileDescriptor out(
        ::open(growing.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, storage.permissions(file)));
    const std::int64_t start = storage.files().file_offset(file);
    const std::int64_t bytes = storage.files().file_size(file);
    if (out.get() < 0 || ::ftruncate(out.get(), bytes) != 0) return failed(errno, lt::operation_t::file_open);
    if (const int reason = copy_data(parts, start, start + bytes, out.get(), -start))
        return failed(reason, lt::operation_t::file_write);
    if (out.close() != 0) return failed(errno, lt::operation_t::file_write);
    if (::rename(growing.c_str(), path.c_str()) != 0) return failed(errno, lt::operation_t::file_rename);
    return true;
}

/// Returns whether another program may have changed a file, and with it any copy of its data.
bool was_changed(const Storage& storage, std::size_t number, const std::string& path) {
    WrittenFiles* const written = storage.recorded_writes();
    return written != nullptr && !written->is_unchanged(number, [&] { return stamp_of(path); });
}

/// Records a file that has been taken out of the parts file or put into it.
void record_file(const Storage& storage, lt::file_index_t file) {
    if (WrittenFiles* const written = storage.recorded_writes())
        written->reset(storage.recorded_number(file), stamp_of(storage.path_of(file)));
}

}  // namespace

bool left_in_parts(const Storage& storage, lt::file_index_t file) {
    const FileDescriptor parts(::open(storage.parts_path().c_str(), O_RDONLY | O_CLOEXEC));
    if (parts.get() < 0) return false;
    const std::int64_t end = storage.files().file_offset(file) + storage.files().file_size(file);
    std::vector<char> buffer(kCopyBytes);
    std::int64_t at = storage.files().file_offset(file);
    while (at < end) {
        at = ::lseek(parts.get(), at, SEEK_DATA);
        if (at < 0 || at >= end) return false;
        const auto most = std::min<std::int64_t>(end - at, static_cast<std::int64_t>(buffer.size()));
        const ssize_t got = ::pread(parts.get(), buffer.data(), static_cast<std::size_t>(most), at);
        if (got <= 0) return false;
        // Data of its neighbours may begin in the same page, after zeros.
        if (std::any_of(buffer.begin(), buffer.begin() + got, [](char byte) { return byte != 0; }))
            return true;
        at += got;
    }
    return false;
}

bool take_out_of_parts(Storage& storage, lt::file_index_t file, lt::storage_error& error) {
    const bool changed =
        was_changed(storage, storage.recorded_number(storage.files().end_file()), storage.parts_path());
    // A file that was deleted before it became unwanted never got into the parts file.
    const bool had_data = was_changed(storage, storage.recorded_number(file), storage.path_of(file));
    if (changed || had_data) storage.recorded_writes()->mark_changed(storage.recorded_number(file));
    if (::access(storage.parts_path().c_str(), F_OK) != 0) {
        storage.mark_in_parts(file, false);
        return true;
    }
    const OpenFiles::File parts = storage.open_parts(file, true, error);
    if (!parts) return false;
    const std::int64_t start = storage.files().file_offset(file);
    const std::int64_t bytes = storage.files().file_size(file);
    if (holds_data(parts->descriptor(), start, bytes) && !copy_out(storage, file, parts->descriptor(), error))
        return false;
    storage.mark_in_parts(file, false);
    if (!changed && !had_data) record_file(storage, file);
    // Its place there is free again; a file system that can't punch holes keeps it until the torrent goes.
    parts->modify([&] {
        return ::fallocate(parts->descriptor(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, start, bytes) == 0
                   ? 0
                   : errno;
    });
    return true;
}

bool put_into_parts(Storage& storage, lt::file_index_t file, lt::storage_error& error) {
    if (const std::int64_t bytes = storage.files().file_size(file); bytes > 0) {
        const OpenFiles::File from = storage.open(file, false, error);
        if (!from) return false;
        const OpenFiles::File parts = storage.open_parts(file, true, error);
        if (!parts) return false;
        const std::int64_t start = storage.files().file_offset(file);
        if (const int reason = parts->modify(
                [&] { return copy_data(from->descriptor(), 0, bytes, parts->descriptor(), start); })) {
            storage.write_failed(storage.parts_path(), reason);
            fail(error, reason, file, lt::operation_t::partfile_write);
            return false;
        }
    }
    storage.close_files();
    if (!storage.intact(error)) return false;
    if (was_changed(storage, storage.recorded_number(file), storage.path_of(file)))
        storage.recorded_writes()->mark_changed(storage.recorded_writes()->parts_file());
    if (::unlink(storage.path_of(file).c_str()) != 0) {
        fail(error, errno, file, lt::operation_t::file_remove);
        return false;
    }
    record_file(storage, file);
    storage.mark_in_parts(file);
    return true;
}

}  // namespace shoal::client::disk
