#include "client/daemon/fleet_state.hpp"

#include <array>
#include <cerrno>
#include <string>

#include "client/mirror/cache/blob_directory.hpp"
#include "common/base/digest.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"
#include "common/posix/rename.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

constexpr const char* kMarkFile = "fleet-mark";
constexpr const char* kFormerFleet = "former-fleet-";
constexpr std::array kFleetRecords{"state.db", "state.db-wal", "state.db-shm", "channels", "manifests"};

/// Empty: the directory belongs to no fleet.
std::string read_mark(const fs::path& directory) try {
    constexpr std::size_t kMaxBytes = 4096;
    return read_file(directory / kMarkFile, kMaxBytes);
} catch (const Error& failure) {
    if (failure.error_number() != ENOENT) throw;
    return {};
}

void write_mark(const fs::path& directory, const std::string& mark) {
    if (read_mark(directory) == mark) return;
    if (mark.empty()) return delete_recursively(directory / kMarkFile);
    make_directories(directory);
    write_file_atomically(directory / kMarkFile, mark, Overwrite::kYes);
}

/// Repeating it completes a move that was interrupted.
void move_records(const fs::path& from, const fs::path& to) {
    for (const char* name : kFleetRecords) {
        if (!fs::exists(from / name)) continue;
        if (const int error = move_to_free_name(from / name, to / name))
            throw file_error((to / name).string(), error);
    }
    sync_folder(to);
    sync_folder(from);
}

}  // namespace

void FleetState::claim() {
    marked_ = fleet_.current();
    const auto is_foreign = [this](const std::string& mark) {
        return marked_ && !fleet_.file_appeared() && !mark.empty() && !marked_->has_mark(mark);
    };
    if (const std::string mark = read_mark(state_); is_foreign(mark)) {
        constexpr std::size_t kDigits = 8;
        const fs::path aside = state_ / (kFormerFleet + sha256_hex(mark).substr(0, kDigits));
        write_mark(aside, mark);
        move_records(state_, aside);
        delete_recursively(state_ / kMarkFile);
        log::warning("the torrents and channels of another fleet are set aside until its file returns",
                     {{"directory", aside.string()}});
    }
    if (!cache_.empty() && is_foreign(read_mark(cache_)))
        for (const mirror::BlobDirectory& blob : mirror::BlobDirectory::load_all(cache_)) blob.remove();
    write_marks();
    for (const std::string& name : list_directory(state_)) {
        if (!marked_ || !name.starts_with(kFormerFleet) || !marked_->has_mark(read_mark(state_ / name)))
            continue;
        // What was stored since `--fleet none` stays.
        if (fs::exists(state_ / name / kFleetRecords.front()) && fs::exists(state_ / kFleetRecords.front()))
            continue;
        move_records(state_ / name, state_);
        delete_recursively(state_ / name);
        log::info("the torrents and channels of this fleet are restored");
    }
}

void FleetState::update() try {
    if (const auto fleet = fleet_.current(); std::exchange(marked_, fleet) != fleet) write_marks();
} catch (const Error& failure) {
    log::error("cannot record the changed fleet file in the state", {{"why", failure.what()}});
}

void FleetState::write_marks() const {
    const std::string mark = fleet_.claim(read_mark(state_), state_.string(), "choose another --state-dir");
    write_mark(state_, mark);
    // Outside a fleet, the cache itself deletes the blobs of one.
    if (!cache_.empty() && !mark.empty()) write_mark(cache_, mark);
}

}  // namespace shoal::daemon
