#include "tracker/access/own_token.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/fleet/fleet.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/secret_file.hpp"

namespace shoal::tracker {

bool OwnToken::refresh() {
    if (file_.empty()) return false;
    const std::optional<FileStamp> stamp = stamp_of(file_);
    if (stamp && stamp == seen_) return false;
    seen_ = stamp;
    const std::string before = std::exchange(token_, {});
    try {
        token_ = read_or_create();
        has_failed_ = false;
        if (token_ != before)
            log::info("other machines need the admin token for the page and the API",
                      {{"file", file_.native()}});
    } catch (const Error& failure) {
        if (!std::exchange(has_failed_, true))
            log::warning("without --admin-token-file, only this machine can use the page and the API",
                         {{"error", failure.what()}});
    }
    return token_ != before;
}

std::string OwnToken::read_or_create() const {
    if (!seen_) {
        make_directories(file_.parent_path());
        write_file_atomically(file_, fleet::new_secret() + "\n", Overwrite::kNo, S_IRUSR | S_IWUSR);
    }
    struct stat status {};
    if (::lstat(file_.c_str(), &status) != 0) throw file_error(file_.native(), errno);
    // In a directory such as /tmp, another user could choose the token.
    if (!S_ISREG(status.st_mode) || status.st_uid != ::geteuid())
        throw Error(ExitCode::kUsage, file_.native(), "it is not a regular file of the tracker's user",
                    "delete it");
    return read_secret(file_);
}

}  // namespace shoal::tracker
