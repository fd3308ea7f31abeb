#include "common/posix/mount_table.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <utility>

#include "common/posix/list_directory.hpp"
#include "common/text/text.hpp"

namespace shoal {
namespace {

/// The kernel writes white space and backslashes as a backslash and three octal digits.
std::string without_octal_escapes(std::string_view field) {
    std::string text(take_until(field, '\\'));
    while (field.size() >= 3) {
        text += static_cast<char>((field[0] - '0') * 64 + (field[1] - '0') * 8 + (field[2] - '0'));
        field.remove_prefix(3);
        text += take_until(field, '\\');
    }
    return text;
}

void find_other_devices(const std::filesystem::path& path, dev_t above, std::vector<Mount>& mounts) {
    struct stat status {};
    if (::lstat(path.c_str(), &status) != 0 || !S_ISDIR(status.st_mode)) return;
    if (status.st_dev != above) mounts.push_back({path, {}, {}, {}});
    for (const std::string& name : names_in(path)) find_other_devices(path / name, status.st_dev, mounts);
}

}  // namespace

std::vector<Mount> mount_table(const std::string& process) {
    std::vector<Mount> mounts;
    std::ifstream table(process + "/mountinfo");
    for (std::string line; std::getline(table, line);) {
        // ID PARENT DEVICE ROOT POINT OPTIONS [TAG]... - TYPE SOURCE OPTIONS; see proc(5).
        const std::vector<std::string_view> fields = split_at(line, ' ');
        const auto separator = std::ranges::find(fields, "-");
        if (separator - fields.begin() < 6 || fields.end() - separator < 2) continue;
        mounts.push_back({without_octal_escapes(fields[4]), without_octal_escapes(separator[1]),
                          std::string(fields[2]), without_octal_escapes(fields[3]), std::string(fields[0]),
                          std::string(fields[1])});
    }
    return mounts;
}

Mount mount_of(const std::string& path, std::vector<Mount> table) {
    std::erase_if(table, [&](const Mount& one) {
        return one.point != "/" && !(path + "/").starts_with(one.point + "/");
    });
    std::ranges::stable_sort(table, {}, [](const Mount& one) { return one.point.size(); });
    // A lookup enters the first mount that it meets on the one that it is in.
    Mount found;
    for (auto next = table.begin(); next != table.end();
         next = std::ranges::find(table, found.id, &Mount::parent_id)) {
        found = std::move(*next);
        table.erase(next);
    }
    return found;
}

std::vector<Mount> mounts_around(const std::string& directory) {
    std::vector<Mount> mounts = mount_table();
    if (struct stat above{}; mounts.empty() && ::stat((directory + "/..").c_str(), &above) == 0)
        find_other_devices(directory, above.st_dev, mounts);
    return mounts;
}

}  // namespace shoal
