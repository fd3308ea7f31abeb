#include "common/posix/list_directory.hpp"

#include <dirent.h>

#include <algorithm>
#include <cerrno>
#include <memory>

#include "common/base/error.hpp"

namespace shoal {

std::vector<std::string> list_directory(const std::filesystem::path& directory) {
    std::error_code error;
    std::vector<std::string> names = names_in(directory, error);
    if (error) throw file_error(directory.string(), error.value());
    return names;
}

std::vector<std::string> names_in(const std::filesystem::path& directory) {
    std::error_code ignored;
    return names_in(directory, ignored);
}

std::vector<std::string> names_in(const std::filesystem::path& directory, std::error_code& error) {
    std::vector<std::string> names;
    const auto close = [](DIR* stream) { ::closedir(stream); };
    const std::unique_ptr<DIR, decltype(close)> stream(::opendir(directory.c_str()), close);
    if (stream) {
        // NOLINTNEXTLINE(concurrency-mt-unsafe): no other thread has this stream
        for (errno = 0; const dirent* const entry = ::readdir(stream.get()); errno = 0)
            if (const std::string_view name = entry->d_name; name != "." && name != "..")
                names.emplace_back(name);
    }
    error.assign(errno, std::generic_category());
    std::ranges::sort(names);
    return names;
}

}  // namespace shoal
