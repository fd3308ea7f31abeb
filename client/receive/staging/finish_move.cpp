#include "client/receive/staging/finish_move.hpp"

#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "client/content/existing_content.hpp"
#include "client/receive/update/tree_comparison.hpp"
#include "common/base/error.hpp"
#include "common/posix/empty_folders.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/move_file.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

/// Killed between the copy and the removal of what was copied.
bool is_copy(const fs::path& one, const fs::path& other) {
    std::error_code error;
    if (fs::is_symlink(one, error) || fs::is_symlink(other, error))
        return fs::read_symlink(one, error) == fs::read_symlink(other, error) && !error;
    return have_equal_bytes(one, other, nullptr);
}

/// @return 0 or errno
int move_one(const fs::path& from, const fs::path& to, const std::function<bool()>& stopped) {
    if (!is_there(from)) return 0;
    if (!is_there(to)) return move_file(from.string(), to.string(), stopped);
    if (!is_copy(from, to)) return EEXIST;
    return ::unlink(from.c_str()) == 0 ? 0 : errno;
}

}  // namespace

void finish_move(const std::vector<fs::path>& files, const fs::path& from, const fs::path& to,
                 const std::function<bool()>& stopped) {
    for (const fs::path& file : files) {
        const int reason = stopped() ? ECANCELED : move_one(from / file, to / file, stopped);
        if (reason == 0) continue;
        if (reason == ECANCELED) throw Error(ExitCode::kInterrupted, (to / file).string(), "interrupted");
        for (const fs::path& back : files)
            if (!is_there(from / back)) move_file((to / back).string(), (from / back).string());
        remove_empty_folders(files, to);
        throw file_error((to / file).string(), reason);
    }
    remove_empty_folders(files, from);
    sync_move(from, to);
}

void sync_move(const fs::path& from, const fs::path& to) {
    sync_folder(to);
    sync_folder(from);
}

}  // namespace shoal::client
