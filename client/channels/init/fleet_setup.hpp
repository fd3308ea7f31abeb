#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

/// Creates and changes a fleet file. Each function takes the path of that file, and throws Error (kUsage,
/// kFileSystem) without having changed it.
namespace shoal::client {

/// Writes the fleet file and the operator's files, none of which may exist.
void create_fleet(const std::filesystem::path& path, const std::vector<std::string>& trackers, bool tls);

void set_fleet_tls(const std::filesystem::path& path, bool tls);

/// Returns the number of secrets afterwards.
std::size_t add_secret(const std::filesystem::path& path);
/// Removes all secrets but the newest, and returns how many it removed.
std::size_t retire_secrets(const std::filesystem::path& path);

/// Replaces the operator's two tokens, in their files and in the fleet file.
void replace_tokens(const std::filesystem::path& path);

/// Returns the file that holds the client's announce URLs, one per line.
/// @param client  NAME=ADDRESS
std::filesystem::path admit_client(const std::filesystem::path& path, const std::string& client);
/// Makes a token that may only publish, or replaces that of this name. Returns its file.
std::filesystem::path add_publisher(const std::filesystem::path& path, const std::string& name);
/// Removes the client and the publisher of this name.
void revoke(const std::filesystem::path& path, const std::string& name);

}  // namespace shoal::client
