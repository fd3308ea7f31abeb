#include "client/metainfo/torrent_list.hpp"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <system_error>
#include <unordered_set>
#include <utility>

#include "client/metainfo/torrent_source.hpp"
#include "common/base/error.hpp"
#include "common/posix/text_file.hpp"
#include "manifest/find_manifests.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

std::vector<std::string> named_torrents(const std::vector<std::string>& torrents, const std::string& list) {
    std::vector<std::string> all;
    std::unordered_set<std::string> seen;
    const auto add_one = [&](const std::string& torrent) {
        if (seen.insert(torrent).second) all.push_back(torrent);
    };
    const auto add = [&](const std::string& torrent) {
        std::error_code ignored;
        if (!std::filesystem::is_directory(torrent, ignored)) return add_one(torrent);
        for (const std::filesystem::path& one : manifest::find_manifests(torrent)) add_one(one.string());
    };
    for (const std::string& torrent : torrents) add(torrent);
    if (!list.empty()) {
        constexpr std::size_t kMaxBytes = 256u << 20;
        for_each_entry(read_text_file(list, kMaxBytes),
                       [&](const TextLine& line) { add(std::string(listed_path(line))); });
    }
    if (all.empty())
        throw Error(ExitCode::kUsage, "TORRENT", "is missing",
                    "pass a torrent, a directory of torrents, or --from-list FILE");
    return all;
}

void largest_first(std::vector<std::string>& torrents) {
    std::vector<std::pair<std::uint64_t, std::string>> sized;
    sized.reserve(torrents.size());
    for (std::string& torrent : torrents) {
        std::uint64_t size = 0;
        try {
            const std::string path = path_of(torrent);
            std::error_code ignored;
            if (std::filesystem::is_regular_file(path, ignored))
                size = manifest::load_manifest(path).total_size;
        } catch (const Error&) {
            // It is told when its turn comes.
        }
        sized.emplace_back(size, std::move(torrent));
    }
    std::stable_sort(sized.begin(), sized.end(),
                     [](const auto& a, const auto& b) { return a.first > b.first; });
    std::transform(sized.begin(), sized.end(), torrents.begin(),
                   [](auto& one) { return std::move(one.second); });
}

}  // namespace shoal::client
