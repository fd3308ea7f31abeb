#include "client/daemon/state/manifest_copies.hpp"

#include <fstream>
#include <iterator>
#include <system_error>

namespace shoal::daemon {
namespace {

std::filesystem::path manifest_copy_path(const std::filesystem::path& state_folder, TorrentNumber torrent) {
    return std::filesystem::absolute(state_folder / "manifests" / (std::to_string(torrent) + ".torrent"));
}

bool file_holds(const std::filesystem::path& file, const std::string& bytes) {
    std::error_code error;
    if (std::filesystem::file_size(file, error) != bytes.size()) return false;
    std::string there(bytes.size(), '\0');
    return std::ifstream(file, std::ios::binary).read(there.data(), std::ssize(there)) && there == bytes;
}

}  // namespace

std::string copy_manifest(const std::filesystem::path& state_folder, TorrentNumber torrent,
                          const std::string& bytes) {
    const std::filesystem::path path = manifest_copy_path(state_folder, torrent);
    if (file_holds(path, bytes)) return path.string();
    std::error_code error;
    std::filesystem::create_directory(path.parent_path(), error);
    // Not synced: one request may ask for thousands, and a damaged copy is replaced before it is named again.
    std::ofstream file(path, std::ios::binary);
    file << bytes;
    file.close();
    if (file) return path.string();
    std::filesystem::remove(path, error);
    return {};
}

void remove_manifest_copy(const std::filesystem::path& state_folder, TorrentNumber torrent) {
    std::error_code ignored;
    std::filesystem::remove(manifest_copy_path(state_folder, torrent), ignored);
}

}  // namespace shoal::daemon
