#include "client/mirror/cache/sent_prefixes.hpp"

#include <fcntl.h>
#include <fmt/format.h>

#include <cerrno>
#include <cstdio>

#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/text.hpp"

namespace shoal::mirror {

SentPrefixes::SentPrefixes(std::filesystem::path directory) : directory_(std::move(directory)) {
    make_directories(directory_);
    for (const auto& entry : std::filesystem::directory_iterator(directory_)) {
        const std::string name = entry.path().filename();
        const std::vector<std::string_view> parts = split_at(name, '.');
        if (parts.size() != 3) continue;
        if (const auto length = parse_number<std::uint64_t>(parts[1]))
            prefixes_[std::string(parts[0])].emplace(*length, parts[2]);
    }
}

std::set<Prefix> SentPrefixes::of(const BlobId& blob) const {
    const Lock lock(mutex_);
    const auto found = prefixes_.find(blob.file_name());
    return found == prefixes_.end() ? std::set<Prefix>() : found->second;
}

void SentPrefixes::replace(const BlobId& blob, const Prefix& before, const Prefix& after) {
    const std::string name = blob.file_name();
    const auto path_of = [&](const Prefix& prefix) {
        return directory_ / fmt::format("{}.{}.{}", name, prefix.first, prefix.second);
    };
    const Lock lock(mutex_);
    std::set<Prefix>& known = prefixes_[name];
    known.erase(before);
    if (after.first == 0) {
        ::unlink(path_of(before).c_str());
        if (known.empty()) prefixes_.erase(name);
        return;
    }
    known.insert(after);
    const std::filesystem::path path = path_of(after);
    if (::rename(path_of(before).c_str(), path.c_str()) == 0) return;
    const FileDescriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    if (file.get() < 0 && !std::exchange(warned_, true))
        log::error("the mirror keeps its record of unverified bytes only in memory",
                   {{"why", file_error(directory_.native(), errno).what()}});
}

}  // namespace shoal::mirror
