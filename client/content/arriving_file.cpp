#include "client/content/arriving_file.hpp"

#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include <cerrno>
#include <utility>

#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/posix/rename.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

Error is_taken(const fs::path& place) {
    return {ExitCode::kFileSystem, place.string(), "already exists",
            "share that file with --web-seed, or pass --force to replace it"};
}

}  // namespace

ArrivingFile::ArrivingFile(fs::path place, bool replace)
    : place_(std::move(place)),
      growing_(place_.parent_path() / (".shoal-" + place_.filename().string())),
      replace_(replace) {
    std::error_code ignored;
    const fs::file_status there = fs::symlink_status(place_, ignored);
    if (fs::is_directory(there)) throw file_error(place_.string(), EISDIR);
    if (!replace_ && fs::exists(there)) throw is_taken(place_);
    ::unlink(growing_.c_str());       // of a run that was killed
    constexpr mode_t kForAll = 0666;  // less the umask
    file_ = FileDescriptor(
        ::open(growing_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, kForAll));
    if (file_.get() < 0) throw file_error(growing_.string(), errno);
}

ArrivingFile::~ArrivingFile() {
    if (!delivered_) ::unlink(growing_.c_str());
}

void ArrivingFile::append(std::string_view bytes) {
    if (const int reason = write_all(file_.get(), bytes)) throw file_error(place_.string(), reason);
}

void ArrivingFile::deliver() {
    if (::fsync(file_.get()) != 0 || file_.close() != 0) throw file_error(place_.string(), errno);
    if (replace_) {
        if (::rename(growing_.c_str(), place_.c_str()) != 0) throw file_error(place_.string(), errno);
    } else if (const int reason = rename_to_free_name(growing_, place_)) {
        throw reason == EEXIST ? is_taken(place_) : file_error(place_.string(), reason);
    }
    delivered_ = true;
    require_stored_renames(place_.parent_path());
}

}  // namespace shoal::client
