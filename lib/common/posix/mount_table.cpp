#include "common/posix/mount_table.hpp"

#include <algorithm>
#include <fstream>
#include <string_view>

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
                          std::string(fields[2]), without_octal_escapes(fields[3])});
    }
    return mounts;
}

}  // namespace shoal
