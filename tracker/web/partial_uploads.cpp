#include "tracker/web/partial_uploads.hpp"

#include <utility>

#include "common/base/digest.hpp"

namespace shoal::tracker {

bool PartialUploads::append(const std::string& digest, std::string_view part, std::size_t limit,
                            std::int64_t now) {
    const Lock lock(mutex_);
    std::size_t total = digest.size() + part.size();
    for (const auto& [name, upload] : uploads_) total += name.size() + upload.bytes.size();
    if (total > limit) return false;
    Upload& upload = uploads_[digest];
    upload.bytes += part;
    upload.last_part_at = now;
    return true;
}

std::string PartialUploads::take(const std::string& digest) {
    std::string bytes;
    {
        const Lock lock(mutex_);
        if (auto upload = uploads_.extract(digest)) bytes = std::move(upload.mapped().bytes);
    }
    if (sha256_hex(bytes) != digest) bytes.clear();
    return bytes;
}

void PartialUploads::expire(std::int64_t now) {
    const std::int64_t oldest = now - 60;
    const Lock lock(mutex_);
    std::erase_if(uploads_, [oldest](const auto& one) { return one.second.last_part_at < oldest; });
}

}  // namespace shoal::tracker
