#include "client/daemon/torrents/removals.hpp"

#include <string>
#include <system_error>

#include "client/receive/staging/overlap.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

constexpr int kLooks = 60;            // one a second
constexpr std::int64_t kRecent = 60;  // seconds

}  // namespace

void Removals::finish(TorrentNumber number, fs::path content,
                      std::unique_ptr<client::StagingFolder> staging) {
    removals_.push_back({number, std::move(content), std::move(staging), kLooks});
}

void Removals::leave_made_folders(const fs::path& folder, const fs::path& made) {
    for (fs::path& one : client::folders_up_to(folder, made)) folders_.emplace_back(std::move(one), kLooks);
}

void Removals::remember(TorrentNumber number, std::int64_t now) {
    recent_.emplace_back(now, number);
}

std::vector<TorrentNumber> Removals::recent() const {
    std::vector<TorrentNumber> numbers;
    for (const auto& [when, number] : recent_) numbers.push_back(number);
    return numbers;
}

bool Removals::is_over(Removal& removal) {
    std::error_code error;
    if (fs::exists(fs::symlink_status(removal.content, error)) && --removal.looks > 0) return false;
    try {
        if (removal.staging) removal.staging->remove();
        // Else a power failure may bring files back that no record tells of any more.
        sync_folder((removal.staging ? removal.staging->folder() : removal.content).parent_path());
        store_.remove(removal.number);
    } catch (const Error& failure) {
        if (removal.looks > 0) return false;
        log::error("cannot delete the files of a removed torrent",
                   {{"id", std::to_string(removal.number)}, {"why", failure.what()}});
    }
    return true;
}

void Removals::look() {
    std::erase_if(removals_, [this](Removal& removal) { return is_over(removal); });
}

void Removals::tick(std::int64_t now) {
    look();
    std::erase_if(folders_, [](auto& folder) {
        std::error_code error;
        fs::remove(folder.first, error);  // fails while it is not empty
        return !error || --folder.second == 0;
    });
    std::erase_if(recent_, [now](const auto& one) { return one.first + kRecent < now; });
}

}  // namespace shoal::daemon
