#pragma once

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <string>
#include <system_error>

namespace shoal {

/// Returns any readable certificate that OpenSSL would find in the directory by its hash (see
/// openssl-rehash).
inline std::optional<std::filesystem::path> indexed_certificate(const std::filesystem::path& directory) {
    constexpr std::size_t kHashDigits = 8;
    std::error_code missing;
    const std::filesystem::directory_iterator entries(directory, missing);
    const auto found = std::find_if(begin(entries), end(entries), [](const std::filesystem::path& path) {
        const std::string name = path.filename();
        return name.find_first_not_of("0123456789abcdef") == kHashDigits &&
               name.substr(kHashDigits) == ".0" && ::access(path.c_str(), R_OK) == 0;
    });
    return found == end(entries) ? std::nullopt : std::optional(found->path());
}

}  // namespace shoal
