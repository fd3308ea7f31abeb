#pragma once

#include <cstddef>
#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/net/ip_network.hpp"

/// A closed group of hosts and trackers, described by one file (docs/fleet.md).
namespace shoal::fleet {

inline constexpr std::string_view kDefaultDirectory = "/etc/shoal";
inline constexpr std::string_view kFileName = "fleet.toml";
/// A request carries a key for each secret, and a UDP announce has room for 255 bytes of URL.
inline constexpr std::size_t kMaxSecrets = 4;
/// Hex digits of an announce key or of one part of an API token.
inline constexpr std::size_t kKeyLength = 32;

/// A BitTorrent client that cannot prove membership, and is admitted by its address.
struct StandardClient {
    std::string name;
    IpNetwork address;
    std::string key;  ///< for announces from that address
};

/// The content of fleet.toml.
struct FleetFile {
    std::vector<std::string> trackers;  ///< as normalized_tracker() returns them
    std::vector<std::string> secrets;   ///< the newest is the last
    std::string operator_token_sha256;
    std::string read_token_sha256;       ///< empty: there is no such token
    std::vector<std::string> root_keys;  ///< minisign public keys that are trusted to sign a channel's root
    std::vector<StandardClient> clients;
    std::map<std::string, std::string> publishers;  ///< the SHA-256 of each one's token, by name
    bool tls = true;                                ///< between members, and to the trackers
};

/// Throws Error: kFileSystem, or kUsage for wrong permissions and, with the line number, for wrong content.
/// No message quotes the content.
FleetFile read_fleet_file(const std::filesystem::path& path);
/// @param name  for messages
FleetFile parse_fleet_file(const std::string& text, const std::string& name);
std::string fleet_file_text(const FleetFile& file);

/// Returns "http://HOST:PORT/announce" for such a URL with or without its path, and nothing for other text.
std::optional<std::string> normalized_tracker(std::string_view url);
/// Returns "scheme://host:port" in lower case, without the scheme's default port.
std::string url_origin(std::string_view url);
/// Whether the name has 1 to 64 letters, digits, '-' or '_'.
bool is_client_name(std::string_view name);

}  // namespace shoal::fleet
