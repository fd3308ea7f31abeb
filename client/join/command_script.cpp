#include "client/join/command_script.hpp"

#include <fstream>

#include <fmt/format.h>

#include "client/join/installed_copy.hpp"
#include "client/push/launch/launcher.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/user_directories.hpp"

namespace shoal::client::join {

namespace {

namespace fs = std::filesystem;

constexpr std::string_view kScriptHeader = "#!/bin/sh\n# Written by 'shoal fleet join'.\n";

fs::path script_path() {
    return user_directory("XDG_BIN_HOME", ".local/bin") / "shoal";
}

/// Version 0.6.0 left a link to the installed copy.
bool is_from_join(const fs::path& path) {
    std::error_code error;
    const fs::path copy = fs::read_symlink(path, error).parent_path().parent_path();
    if (!error) return fs::equivalent(copy.parent_path(), install_directory(), error);
    std::string start(kScriptHeader.size(), '\0');
    std::ifstream(path).read(start.data(), std::ssize(start));
    return start == kScriptHeader;
}

}  // namespace

void write_command_script(const fs::path& base) {
    const fs::path path = script_path();
    if (fs::exists(fs::symlink_status(path)) && !is_from_join(path)) return;
    make_directories(path.parent_path());
    if (fs::is_symlink(path)) fs::remove(path);
    const std::string text = fmt::format(R"sh({}hosts={}
IFS=:
for directory in "$hosts/$(uname -n)" $PATH "$hosts"/*; do
    [ -x "$directory/shoal" ] && [ ! "$directory/shoal" -ef "$0" ] && exec "$directory/shoal" "$@"
done
echo "shoal is not installed on this machine" >&2
exit 127
)sh",
                                         kScriptHeader, push::shell_word((base / "hosts").native()));
    constexpr std::size_t kMaxBytes = 1 << 20;
    if (!fs::exists(path) || read_file(path, kMaxBytes) != text)
        write_file_atomically(path, text, Overwrite::kYes, 0755);
}

void remove_command_script() {
    if (is_from_join(script_path())) fs::remove(script_path());
}

}  // namespace shoal::client::join
