#include "common/posix/secret_file.hpp"

#include <sys/stat.h>

#include <cerrno>
#include <cstdlib>

#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/text_file.hpp"

namespace shoal {
namespace {

/// Whether a line that begins with '#' could be a generated secret. Comments have blanks or are rules.
bool may_be_secret(std::string_view line) {
    return line.find_first_of(" \t") == std::string_view::npos &&
           line.find_first_not_of("#-=") != std::string_view::npos;
}

}  // namespace

std::string read_secret(const std::filesystem::path& path) {
    struct stat info {};
    if (::stat(path.c_str(), &info) != 0) throw file_error(path.string(), errno);
    if ((info.st_mode & S_IROTH) != 0)
        throw Error(ExitCode::kUsage, path.string(), "the file is readable by all users",
                    "restrict it with 'chmod 600'");
    constexpr std::size_t kMaxBytes = 64U << 10U;
    const std::string text = read_text_file(path, kMaxBytes);
    std::string_view first_line;
    std::string_view secret;
    bool ambiguous = false;
    for_each_line(text, [&](const TextLine& line) {
        if (line.number == 1) first_line = line.text;
        if (!line.is_entry()) return;
        ambiguous = ambiguous || !secret.empty();
        if (secret.empty()) secret = line.text;
    });
    if (first_line.starts_with('#') && may_be_secret(first_line)) {
        if (secret.empty()) return std::string(first_line);
        ambiguous = true;
    }
    if (secret.empty())
        throw Error(ExitCode::kUsage, path.string(), "the file contains only blank lines and comments",
                    "put the secret on a line of its own");
    if (ambiguous)
        log::warning("several lines could be the secret: only the first one without a leading '#' is used",
                     {{"file", path.string()}});
    return std::string(secret);
}

std::filesystem::path credential_file(std::string_view name) {
    const char* folder = std::getenv("CREDENTIALS_DIRECTORY");
    if (folder == nullptr || *folder == '\0') return {};
    std::filesystem::path file = std::filesystem::path(folder) / name;
    // What cannot be looked at is returned too, so that reading it says why.
    std::error_code error;
    const auto type = std::filesystem::status(file, error).type();
    return type == std::filesystem::file_type::not_found ? std::filesystem::path() : file;
}

}  // namespace shoal
