#include "client/daemon/torrents/removals.hpp"

#include <algorithm>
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

void Removals::finish(TorrentNumber number, fs::path content, std::unique_ptr<client::StagingFolder> staging,
                      client::TorrentId deleter, std::optional<std::string> failure) {
    removals_.push_back(
        {number, std::move(content), std::move(staging), kLooks, deleter, std::move(failure)});
    report(number, {});
}

void Removals::session_ended(const client::ContentDeleted& deleted) {
    const auto removal = std::ranges::find(removals_, deleted.removed, &Removal::deleter);
    if (removal == removals_.end()) return;
    removal->failure = deleted.failure;
    if (is_over(*removal)) removals_.erase(removal);
}

void Removals::report(TorrentNumber number, DeletionView result) {
    results_[number] = {std::move(result), 0};
}

DeletionView Removals::deletion(TorrentNumber number) const {
    const auto result = results_.find(number);
    return result != results_.end()
               ? result->second.view
               : DeletionView{DeletionView::State::kFailed, "the daemon no longer knows the result"};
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
    const bool gone = fs::symlink_status(removal.content, error).type() == fs::file_type::not_found;
    if (!gone && !removal.failure && (removal.deleter != 0 || removal.looks > 0)) return false;
    std::string why = gone ? "" : removal.failure.value_or("it is still there");
    if (!why.empty()) why = removal.content.string() + ": " + why;
    try {
        if (removal.staging) removal.staging->remove();
        // Else a power failure may bring files back that no record tells of any more.
        sync_folder((removal.staging ? removal.staging->folder() : removal.content).parent_path());
        store_.remove(removal.number);
    } catch (const Error& failure) {
        if (why.empty() && removal.looks > 0) return false;
        why = failure.what();
    }
    if (!why.empty())
        log::error("cannot delete the files of a removed torrent",
                   {{"id", std::to_string(removal.number)}, {"why", why}});
    report(removal.number, {why.empty() ? DeletionView::State::kDeleted : DeletionView::State::kFailed, why});
    return true;
}

void Removals::look() {
    std::erase_if(removals_, [this](Removal& removal) { return is_over(removal); });
}

void Removals::tick(std::int64_t now) {
    for (Removal& removal : removals_) --removal.looks;
    for (auto& [number, result] : results_)
        if (result.view.state != DeletionView::State::kDeleting) ++result.age;
    std::erase_if(results_, [](const auto& result) { return result.second.age > kRecent; });
    look();
    std::erase_if(folders_, [](auto& folder) {
        std::error_code error;
        fs::remove(folder.first, error);  // fails while it is not empty
        return !error || --folder.second == 0;
    });
    std::erase_if(recent_, [now](const auto& one) { return one.first + kRecent < now; });
}

}  // namespace shoal::daemon
