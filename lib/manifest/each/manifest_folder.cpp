#include "manifest/each/manifest_folder.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <utility>

#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/posix/rename.hpp"

namespace shoal::each {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMaxRecordBytes = std::size_t{4} << 30;
/// The system lets one thread at a time make or rename a file in a folder.
constexpr unsigned kWaitingFolders = 64;

bool holds_only(const fs::path& folder, const fs::path& one) {
    std::error_code error;
    for (const std::string& name : names_in(folder, error))
        if (folder / name != one) return false;
    return !error;
}

}  // namespace

ManifestFolder::ManifestFolder(fs::path folder) : folder_(std::move(folder)), own_(folder_ / ".torrentgen") {
    make_directories(own_);
    files_ = open_directory(folder_);
    hidden_ = FileLock(open_directory(own_));
    if (files_.get() < 0 || hidden_.descriptor() < 0) throw file_error(folder_.string(), errno);
    if (hidden_.state() == FileLock::State::kBusy) {
        throw Error(ExitCode::kFileSystem, folder_.string(),
                    "another torrentgen process is writing to this directory", "wait for it to finish");
    }
    remove_waiting();
    was_empty_ = holds_only(folder_, own_);
}

ManifestFolder::~ManifestFolder() {
    remove_waiting();
}

void ManifestFolder::remove_waiting() const {
    std::error_code ignored;  // what stays is in nobody's way
    for (const std::string& name : names_in(own_))
        if (name.starts_with("new-")) fs::remove_all(own_ / name, ignored);
}

std::optional<FileStamp> ManifestFolder::look(const std::string& name) const {
    struct stat status {};
    if (::fstatat(files_.get(), name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) return std::nullopt;
    return FileStamp::of(status).size_and_time();
}

int ManifestFolder::make_file(const std::string& temporary, mode_t mode) const {
    constexpr int kNew = O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC;
    const int file = ::openat(hidden_.descriptor(), temporary.c_str(), kNew, mode);
    if (file >= 0 || errno != ENOENT) return file;
    const std::string folder = temporary.substr(0, temporary.find('/'));
    if (::mkdirat(hidden_.descriptor(), folder.c_str(), 0777) != 0 && errno != EEXIST) return -1;
    return ::openat(hidden_.descriptor(), temporary.c_str(), kNew, mode);
}

Staged ManifestFolder::stage(const std::string& name, std::string_view bytes, bool replace, mode_t mode) {
    Staged staged;
    staged.name = name;
    staged.replace = replace;
    const unsigned number = next_.fetch_add(1, std::memory_order_relaxed);
    staged.temporary = fmt::format("new-{}/{}", number % kWaitingFolders, number);
    FileDescriptor file(make_file(staged.temporary, mode));
    if (file.get() < 0) throw file_error(path_of(name), errno);
    int error = write_all(file.get(), bytes);
    struct stat status {};
    if (error == 0 && (::fstat(file.get(), &status) != 0 || file.close() != 0)) error = errno;
    if (error != 0) {
        ::unlinkat(hidden_.descriptor(), staged.temporary.c_str(), 0);
        throw file_error(path_of(name), error);
    }
    staged.look = FileStamp::of(status).size_and_time();
    return staged;
}

void ManifestFolder::flush(const std::vector<Staged>& manifests) const {
    if (manifests.size() > kMaxSeparateFlushes && FileSystemSync(files_.get()).stored_all()) return;
    for (const Staged& manifest : manifests) {
        const FileDescriptor file(
            ::openat(hidden_.descriptor(), manifest.temporary.c_str(), O_RDONLY | O_CLOEXEC));
        if (file.get() >= 0 && ::fsync(file.get()) != 0 && errno != EINVAL && errno != EROFS) {
            throw file_error(path_of(manifest.name), errno);
        }
    }
}

int ManifestFolder::give_name(const Staged& manifest) const {
    const char* const from = manifest.temporary.c_str();
    const char* const to = manifest.name.c_str();
    if (!manifest.replace) return rename_to_free_name(from, to, hidden_.descriptor(), files_.get());
    return ::renameat(hidden_.descriptor(), from, files_.get(), to) == 0 ? 0 : errno;
}

void ManifestFolder::deliver(std::vector<Staged>& manifests) const {
    if (manifests.empty()) return;
    flush(manifests);
    for (Staged& manifest : manifests) {
        const int error = give_name(manifest);
        if (error == 0) continue;
        ::unlinkat(hidden_.descriptor(), manifest.temporary.c_str(), 0);
        manifest.trouble = file_error(path_of(manifest.name), error);
    }
    sync_folder(folder_);
}

std::string ManifestFolder::read_record() const {
    const fs::path path = own_ / "made";
    std::error_code ignored;
    return fs::exists(path, ignored) ? read_file(path, kMaxRecordBytes) : std::string();
}

void ManifestFolder::write_record(std::string_view text) {
    write_file_atomically(own_ / "made", text, Overwrite::kYes);
    std::error_code ignored;  // one that stays says nothing wrong
    // The last one first, so that a kill leaves no gap in their numbers.
    while (notes_ > 0) fs::remove(note_path(--notes_), ignored);
}

fs::path ManifestFolder::note_path(unsigned number) const {
    return own_ / fmt::format("coming-{}", number);
}

void ManifestFolder::write_note(std::string_view text) {
    write_file_atomically(note_path(notes_), text, Overwrite::kYes);
    ++notes_;
}

std::vector<std::string> ManifestFolder::read_notes() {
    std::vector<std::string> notes;
    for (std::error_code ignored; fs::exists(note_path(notes_), ignored); ++notes_)
        notes.push_back(read_file(note_path(notes_), kMaxRecordBytes));
    return notes;
}

}  // namespace shoal::each
