#include "common/posix/control_groups.hpp"

#include <algorithm>
#include <fstream>
#include <string>

#include "common/text/text.hpp"

namespace shoal {

std::vector<std::filesystem::path> control_groups(std::string_view controller,
                                                  const std::filesystem::path& membership,
                                                  const std::filesystem::path& mounts) {
    std::vector<std::filesystem::path> groups;
    std::ifstream lines(membership);
    for (std::string line; std::getline(lines, line);) {
        std::string_view rest = line;  // ID:CONTROLLERS:PATH, where version 2 names no controllers
        take_until(rest, ':');
        const std::string_view controllers = take_until(rest, ':');
        if (!controllers.empty() && std::ranges::count(split_at(controllers, ','), controller) == 0) continue;
        // The top counts too, because a container may have its own group mounted there.
        std::filesystem::path group = controllers.empty() ? mounts : mounts / controller;
        for (const std::filesystem::path& part : std::filesystem::path(rest))
            groups.push_back(group /= part.relative_path());
    }
    return groups;
}

}  // namespace shoal
