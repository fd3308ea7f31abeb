#include "client/channels/publish/key_files.hpp"

#include <fmt/format.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <optional>

#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostKeyBytes = 4096;

void refuse_core_files() {
    // Not RLIMIT_CORE: the kernel ignores that where it hands cores to a program, and children inherit it.
    if (::prctl(PR_SET_DUMPABLE, 0L, 0L, 0L, 0L) != 0) throw file_error("refusing core files", errno);
}

/// The key of a call that was cut off between its two files. A secret key that lies alone for another reason
/// is none: whoever asks for a new key must not get an old one, or one that another user has put there.
std::optional<channel::SecretKey> unfinished_key(const fs::path& secret, const fs::path& note) {
    struct stat status {};
    if (!is_there(note) || ::lstat(secret.c_str(), &status) != 0 || status.st_uid != ::geteuid())
        return std::nullopt;
    const channel::SecretKey key = load_secret_key(secret);
    if (read_file(note, kMostKeyBytes) != write_public_key(key.public_key())) return std::nullopt;
    return key;
}

}  // namespace

channel::SecretKey load_secret_key(const fs::path& path) {
    refuse_core_files();
    return channel::read_secret_key(read_file(path, kMostKeyBytes), path.string());
}

channel::PublicKey load_public_key(const fs::path& path) {
    return channel::read_public_key(read_file(path, kMostKeyBytes), path.string());
}

channel::PublicKey create_key(const fs::path& secret, const fs::path& open) {
    refuse_core_files();
    // Holds the public key until both files are there, so that the same command again can end the work.
    const fs::path note = open.parent_path() / fmt::format(".{}.unfinished", open.filename().string());
    const auto begun = is_there(open) ? std::nullopt : unfinished_key(secret, note);
    for (const fs::path& path : {secret, open}) {
        if (!begun && is_there(path))
            throw Error(ExitCode::kFileSystem, path.string(), "already exists",
                        "choose another name: an overwritten key cannot be recovered");
    }
    const channel::SecretKey key = begun ? *begun : channel::SecretKey::random();
    const std::string open_text = write_public_key(key.public_key());
    constexpr unsigned kOwnerOnly = 0600;
    bool made_secret = false;
    try {
        if (!begun) {
            write_file_atomically(note, open_text, Overwrite::kYes);
            write_file_atomically(secret, write_secret_key(key), Overwrite::kNo, kOwnerOnly);
            made_secret = true;
        }
        write_file_atomically(open, open_text, Overwrite::kNo);
    } catch (const Error&) {
        if (made_secret) ::unlink(secret.c_str());  // nobody has used it yet
        if (!begun) ::unlink(note.c_str());
        throw;
    }
    ::unlink(note.c_str());
    sync_folder(open.has_parent_path() ? open.parent_path() : fs::path("."));
    return key.public_key();
}

}  // namespace shoal::client
