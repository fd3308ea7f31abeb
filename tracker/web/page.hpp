#pragma once

#include <span>
#include <string_view>

namespace shoal::tracker {

struct PageFile {
    std::string_view name;
    std::string_view content;
};

/// The files of the status page, from the directory page/.
std::span<const PageFile> page_files();

}  // namespace shoal::tracker
