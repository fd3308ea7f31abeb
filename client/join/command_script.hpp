#pragma once

#include <filesystem>

/// ~/.local/bin/shoal, through which a user runs the copy that `fleet join` has installed. On another machine
/// with the same home, such as the origin, it runs the next shoal in PATH. A file that the user has put there
/// is left alone. The functions throw Error.
namespace shoal::client::join {

/// @param base  see HostRecord
void write_command_script(const std::filesystem::path& base);
void remove_command_script();

}  // namespace shoal::client::join
