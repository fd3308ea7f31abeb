#include "common/posix/file_io.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <functional>

#include "common/text/units.hpp"

namespace shoal {
namespace {

/// Unlinks the temporary file unless the rename went through.
struct TemporaryName {
    std::string path;
    bool keep = false;
    ~TemporaryName() {
        if (!keep) ::unlink(path.c_str());
    }
};

/// Beside `path`.
std::string temporary_name(const std::filesystem::path& path) {
    return (path.parent_path() / fmt::format("{}.{}.tmp", name_to_grow_under(path), ::getpid())).string();
}

std::string read_once(const std::filesystem::path& path, std::size_t max_bytes) {
    const bool standard_input = path == "-";
    const std::string name = standard_input ? "standard input" : path.string();
    FileDescriptor file(standard_input ? ::dup(STDIN_FILENO) : ::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (file.get() < 0) throw file_error(name, errno);
    std::string content;
    if (struct stat status{}; ::fstat(file.get(), &status) == 0)
        content.reserve(std::min(static_cast<std::size_t>(status.st_size), max_bytes));
    std::array<char, 65536> buffer{};
    while (true) {
        const ssize_t n = ::read(file.get(), buffer.data(), buffer.size());
        if (n < 0 && errno == EINTR) continue;
        if (n < 0) throw file_error(name, errno);
        if (n == 0) return content;
        content.append(buffer.data(), static_cast<std::size_t>(n));
        if (content.size() > max_bytes) {
            throw Error(ExitCode::kFileSystem, name,
                        fmt::format("the file is larger than {}", format_size(max_bytes)), "check the path");
        }
    }
}

}  // namespace

std::string read_file(const std::filesystem::path& path, std::size_t max_bytes) {
    for (int tries_left = 10;; --tries_left) {
        try {
            return read_once(path, max_bytes);
        } catch (const Error& failure) {
            // While a rename replaces the file, FUSE can answer ENOENT, and NFS answers ESTALE.
            const bool replaced = failure.error_number() == ENOENT || failure.error_number() == ESTALE;
            if (!replaced || tries_left == 0 || ::access(path.c_str(), F_OK) != 0) throw;
        }
    }
}

void write_file_atomically(const std::filesystem::path& path, std::string_view content, Overwrite overwrite,
                           unsigned mode) {
    const std::string name = path.string();
    TemporaryName temporary{temporary_name(path)};
    {
        FileDescriptor file(::open(temporary.path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, mode));
        // A secret's: one that an earlier process of this number left behind may have another mode.
        if (file.get() >= 0 && (mode & 077) == 0 && ::fchmod(file.get(), mode) != 0)
            throw file_error(name, errno);
        if (file.get() < 0) throw file_error(name, errno);
        if (const int reason = write_all(file.get(), content); reason != 0) throw file_error(name, reason);
        if (::fsync(file.get()) != 0 && errno != EINVAL && errno != EROFS) throw file_error(name, errno);
        if (file.close() != 0) throw file_error(name, errno);
    }
    if (overwrite == Overwrite::kYes) {
        if (::rename(temporary.path.c_str(), name.c_str()) != 0) throw file_error(name, errno);
        temporary.keep = true;
    } else if (::link(temporary.path.c_str(), name.c_str()) != 0) {
        // link(2) fails where the name exists, so two writers cannot both win; the temporary name goes with
        // us. File systems without hard links (FAT, some FUSE) get a check and a rename instead.
        if (errno == EEXIST || ::access(name.c_str(), F_OK) == 0) throw file_error(name, EEXIST);
        if (::rename(temporary.path.c_str(), name.c_str()) != 0) throw file_error(name, errno);
        temporary.keep = true;
    }
    sync_folder(path.has_parent_path() ? path.parent_path() : std::filesystem::path("."));
}

void sync_folder(const std::filesystem::path& folder) {
    const FileDescriptor fd = open_directory(folder);
    if (fd.get() >= 0) ::fsync(fd.get());
}

std::string name_to_grow_under(const std::filesystem::path& path) {
    constexpr std::size_t kLong = 200;
    std::string name = path.filename().string();
    if (name.size() > kLong) name = fmt::format("{:016x}", std::hash<std::string>{}(name));
    return name;
}

int write_all(int file, std::string_view bytes) {
    while (!bytes.empty()) {
        const ssize_t written = ::write(file, bytes.data(), bytes.size());
        if (written < 0 && errno == EINTR) continue;
        if (written < 0) return errno;
        bytes.remove_prefix(static_cast<std::size_t>(written));
    }
    return 0;
}

Error replaceable_error(std::string_view path) {
    return {ExitCode::kFileSystem, path, std::generic_category().message(EEXIST),
            "choose another name, or pass --force to replace it", EEXIST};
}

FileDescriptor open_directory(const std::filesystem::path& path) {
    return FileDescriptor(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
}

void make_directories(const std::filesystem::path& path) {
    std::error_code error;
    std::filesystem::create_directories(path, error);
    if (error) throw file_error(path.string(), error.value());
}

bool make_real_directory(const std::filesystem::path& path) {
    if (::mkdir(path.c_str(), 0777) == 0) return true;
    if (errno != EEXIST) throw file_error(path.string(), errno);
    struct stat info {};
    return ::lstat(path.c_str(), &info) == 0 && S_ISDIR(info.st_mode);
}

int change_mode(const std::filesystem::path& path, mode_t mode) {
    constexpr mode_t kSetId = S_ISUID | S_ISGID;
    mode &= ALLPERMS;
    if (::chmod(path.c_str(), mode) == 0) return 0;
    if (errno != EPERM || (mode & kSetId) == 0) return errno;
    return ::chmod(path.c_str(), mode & ~kSetId) == 0 ? 0 : errno;
}

void delete_recursively(const std::filesystem::path& path) {
    std::error_code error;
    std::filesystem::remove_all(path, error);
    if (error) throw file_error(path.string(), error.value());
}

bool is_same_inode(const std::filesystem::path& one, const std::filesystem::path& other) {
    struct stat first {};
    struct stat second {};
    return ::lstat(one.c_str(), &first) == 0 && ::lstat(other.c_str(), &second) == 0 &&
           first.st_dev == second.st_dev && first.st_ino == second.st_ino;
}

}  // namespace shoal
