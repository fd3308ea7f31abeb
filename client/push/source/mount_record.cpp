#include "client/push/source/mount_record.hpp"

#include <algorithm>
#include <fstream>
#include <iomanip>
#include <sstream>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/private_directory.hpp"
#include "client/receive/update/directories.hpp"
#include "client/send/user_cache.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/mount_table.hpp"
#include "common/text/printable.hpp"

namespace shoal::client::push {
namespace {

constexpr std::string_view kMountRecordTitle = "shoal push mounts 1";

}  // namespace

MountRecord::MountRecord(const std::filesystem::path& source, manifest::PathFilter filter)
    : source_(source), filter_(std::move(filter)), file_(user_cache_file("mounts", source)) {
    std::ifstream in(file_);
    std::string title;
    if (!std::getline(in, title) || title != kMountRecordTitle) return;
    for (std::string point, file; in >> std::quoted(point) >> std::quoted(file);)
        known_[point].push_back(file);
}

MountRecord::Samples MountRecord::present_mounts() const {
    const std::string top = source_ / "";
    Samples mounts;
    for (const Mount& mount : mount_table())
        if (mount.type != "autofs" && (mount.point + '/').starts_with(top))
            mounts[mount.point.substr(std::min(top.size(), mount.point.size()))];
    return mounts;
}

bool MountRecord::is_selected(const std::string& file) const {
    for (std::string_view above = parent_of(file); !above.empty(); above = parent_of(above))
        if (!filter_.enters_folder(std::string(above))) return false;
    return filter_.takes_file(file);
}

void MountRecord::require_present() const {
    const Samples mounts = present_mounts();
    for (const auto& [point, files] : known_) {
        if (mounts.contains(point)) continue;
        std::size_t present = 0;
        std::size_t missing = 0;
        for (const std::string& file : files)
            if (is_selected(file)) ++(is_there(source_ / file) ? present : missing);
        if (missing > 0 && missing >= present)
            throw Error(ExitCode::kFileSystem, printable(path_below(source_, point).string()),
                        "its file system was unmounted since the last push, so nothing is pushed",
                        "mount it again, or add --delete to delete its files from the hosts");
    }
}

void MountRecord::save(const manifest::Walk& walk) const {
    constexpr std::size_t kMaxSamples = 16;
    Samples next = present_mounts();
    for (std::size_t at = 0; !next.empty() && !walk.single_file && at < walk.files.size(); ++at) {
        std::string point = walk.files[at].path;
        while (!point.empty() && !next.contains(point)) point.resize(parent_of(point).size());
        if (const auto mount = next.find(point); mount != next.end() && mount->second.size() < kMaxSamples)
            mount->second.push_back(walk.files[at].path);
    }
    std::erase_if(next, [](const auto& mount) { return mount.second.empty(); });
    // The hosts keep excluded files, which a later push may select again.
    for (const auto& [point, files] : known_)
        if (std::ranges::none_of(files, [this](const std::string& file) { return is_selected(file); }))
            next.emplace(point, files);
    if (next == known_ || file_.empty()) return;
    std::ostringstream out;
    out << kMountRecordTitle << '\n';
    for (const auto& [point, files] : next)
        for (const std::string& file : files) out << std::quoted(point) << ' ' << std::quoted(file) << '\n';
    try {
        make_private_directory(file_.parent_path());
        write_file_atomically(file_, out.str(), Overwrite::kYes);
    } catch (const Error&) {
        return;
    }
}

}  // namespace shoal::client::push
