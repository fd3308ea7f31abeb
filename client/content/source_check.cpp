#include "client/content/source_check.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>

#include "common/base/error.hpp"
#include "common/fleet/secret_text.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/printable.hpp"

namespace shoal::client {
namespace {

constexpr std::size_t kMaxSecretBytes = 1 << 20;
constexpr std::size_t kKeyCharacters = 212;  // a minisign secret key in base64
constexpr std::size_t kMaxKeyFileBytes = 4096;

/// Looks for the key itself, so that it is also found with another comment, in UTF-16, or in a small script.
bool contains_secret_key(std::string text) {
    std::erase(text, '\0');
    constexpr std::string_view kBase64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=";
    // These encode the algorithm names with which a key begins, without and with a password.
    for (const std::string_view prefix : {"RWQAAEIy", "RWRTY0Iy"}) {
        for (std::size_t at = text.find(prefix); at != std::string::npos; at = text.find(prefix, at + 1))
            if (std::min(text.find_first_not_of(kBase64, at), text.size()) - at == kKeyCharacters)
                return true;
    }
    return false;
}

namespace fs = std::filesystem;
using FileIdentities = std::set<std::pair<dev_t, ino_t>>;

/// The kernel refuses a read lease while a file is open for writing. Returns nothing if it does not answer
/// that question: only the owner and root may ask, and network file systems refuse leases for their own
/// reasons.
std::optional<bool> lease_is_refused(int file) {
    // A writer that arrives now breaks the lease, and the default signal for that would end this process.
    ::fcntl(file, F_SETSIG, SIGURG);
    if (::fcntl(file, F_SETLEASE, F_RDLCK) == 0) {
        ::fcntl(file, F_SETLEASE, F_UNLCK);
        return false;
    }
    struct statfs info {};
    if (errno != EAGAIN || ::fstatfs(file, &info) != 0) return std::nullopt;
    const auto type = static_cast<std::uint32_t>(info.f_type);
    if (type == NFS_SUPER_MAGIC || type == CIFS_SUPER_MAGIC || type == SMB2_SUPER_MAGIC) return std::nullopt;
    return true;
}

FileIdentities files_written_by_processes() {
    FileIdentities files;
    std::error_code error;
    for (fs::directory_iterator process("/proc", error), end; !error && process != end;
         process.increment(error)) {
        std::error_code denied;
        for (fs::directory_iterator link(process->path() / "fd", denied); !denied && link != end;
             link.increment(denied)) {
            // The mode of the link tells how the file was opened.
            struct stat status {};
            const bool writes =
                ::lstat(link->path().c_str(), &status) == 0 && (status.st_mode & S_IWUSR) != 0;
            if (writes && ::stat(link->path().c_str(), &status) == 0)
                files.emplace(status.st_dev, status.st_ino);
        }
    }
    return files;
}

}  // namespace

SourceCheck::SourceCheck(const std::vector<std::filesystem::path>& secret_files) {
    for (const std::filesystem::path& path : secret_files) {
        std::error_code ignored;  // a pipe has been read already, and is not part of any content
        if (std::filesystem::is_regular_file(path, ignored))
            secrets_.push_back({path.string(), read_file(path, kMaxSecretBytes)});
    }
}

std::vector<std::string> SourceCheck::run(const manifest::Walk& walk,
                                          const std::function<void(const std::string&)>& warn) const {
    for (const manifest::WalkedFile& file : walk.files) refuse_secret(file);
    std::vector<std::string> open = files_open_for_writing(walk);
    if (open.empty()) return open;
    warn(fmt::format("{}{} open for writing and may be incomplete: let the writer finish, or use --exclude",
                     printable(open.front()),
                     open.size() == 1 ? " is" : fmt::format(" and {} more files are", open.size() - 1)));
    return open;
}

void SourceCheck::refuse_secret(const manifest::WalkedFile& file) const {
    const bool may_be_key =
        file.size >= fleet::kSecretLength &&
        file.size <= (file.on_disk.ends_with("fleet.toml") ? kMaxSecretBytes : kMaxKeyFileBytes);
    const bool may_be_named = std::any_of(secrets_.begin(), secrets_.end(),
                                          [&](const Secret& one) { return one.bytes.size() == file.size; });
    if (file.size == 0 || (!may_be_key && !may_be_named)) return;
    const std::string bytes = read_file(file.on_disk, kMaxSecretBytes);
    const auto refusal = [&](const std::string& what) {
        return Error(ExitCode::kUsage, printable(file.on_disk), what + ", which every receiver would get",
                     "move it out of the content, or leave it out with --exclude");
    };
    if (contains_secret_key(bytes)) throw refusal("contains a secret key");
    if (fleet::contains_secret(bytes)) throw refusal("contains a fleet's secret");
    for (const Secret& secret : secrets_)
        if (secret.bytes == bytes) throw refusal("contains the secret of " + printable(secret.path));
}

std::vector<std::string> files_open_for_writing(const manifest::Walk& walk) {
    std::vector<std::string> open;
    std::optional<FileIdentities> written;
    for (const manifest::WalkedFile& one : walk.files) {
        if (!one.symlink.empty()) continue;
        const FileDescriptor file(::open(one.on_disk.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
        if (file.get() < 0) continue;  // hashing reports that
        std::optional<bool> is_open = lease_is_refused(file.get());
        if (struct stat status{}; !is_open && ::fstat(file.get(), &status) == 0) {
            if (!written) written = files_written_by_processes();
            is_open = written->contains({status.st_dev, status.st_ino});
        }
        if (is_open.value_or(false)) open.push_back(one.on_disk);
    }
    return open;
}

}  // namespace shoal::client
