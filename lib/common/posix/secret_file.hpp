#pragma once

#include <filesystem>
#include <string>
#include <string_view>

namespace shoal {

/// The first line that is neither blank nor a comment, without the blanks around it, of a file that only its
/// owner and group may read. If there is no such line, a first line of one word that begins with '#' is the
/// secret. Throws Error: kUsage for a file that everybody may read or that has no secret, kFileSystem.
std::string read_secret(const std::filesystem::path& path);

/// The file in which the service manager hands over a credential of this name (systemd's LoadCredential=, in
/// $CREDENTIALS_DIRECTORY); empty where it hands over none.
std::filesystem::path credential_file(std::string_view name);

}  // namespace shoal
