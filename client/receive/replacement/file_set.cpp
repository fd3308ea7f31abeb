#include "client/receive/replacement/file_set.hpp"

#include <fmt/compile.h>

#include <algorithm>

#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {
namespace {

constexpr std::string_view kFileSetHeader = "shoal files 1\n";

std::string version_of(std::string_view path, const EntryStatus& status) {
    if (S_ISDIR(status.mode)) return fmt::format("d {}", path);
    const timespec modified = timespec_of(status.stamp.modified_ns);
    return fmt::format(FMT_COMPILE("{},{},{}.{:09} {}"), status.stamp.inode, status.stamp.size,
                       modified.tv_sec, modified.tv_nsec, path);
}

}  // namespace

FileSet FileSet::decode(std::string_view bytes) {
    FileSet set;
    if (!bytes.starts_with(kFileSetHeader)) return set;
    bytes.remove_prefix(kFileSetHeader.size());
    set.entries_ = bytes.substr(0, bytes.rfind('\0') + 1);
    return set;
}

FileSet FileSet::load(const std::filesystem::path& file) {
    constexpr std::size_t kMaxBytes = std::size_t{1} << 30;
    try {
        return decode(read_file(file, kMaxBytes));
    } catch (const Error&) {
        return {};
    }
}

std::string FileSet::encode() const {
    return std::string(kFileSetHeader) + entries_;
}

void FileSet::save(const std::filesystem::path& file) const {
    write_file_atomically(file, encode(), Overwrite::kYes);
    // A file system that refuses this has no private content, whose names the file would reveal.
    change_mode(file, S_IRUSR | S_IWUSR);
}

void FileSet::add(std::string_view path, const EntryStatus& status) {
    entries_.append(version_of(path, status)).push_back('\0');
}

void FileSet::add_if(const FileSet& other, const std::function<bool(std::string_view)>& accept) {
    for (std::size_t at = 0; at < other.entries_.size();) {
        const std::string_view entry = &other.entries_[at];
        if (accept(entry.substr(entry.find(' ') + 1))) entries_.append(entry).push_back('\0');
        at += entry.size() + 1;
    }
}

void FileSet::set_source(const std::string& source) {
    constexpr std::string_view kPrefix = "v source-";
    const std::string own = std::string(kPrefix) + source;
    if (has_entry(digests_, own)) return;
    std::string digests;
    bool has_other = false;
    for (std::size_t at = 0; at < entries_.size();) {
        const std::string_view entry = &entries_[at];
        if (entry.starts_with(kPrefix))
            has_other = true;
        else if (entry.starts_with('v'))
            digests.append(entry).push_back('\0');
        at += entry.size() + 1;
    }
    if (has_other) *this = decode(std::string(kFileSetHeader) + digests);
    entries_.append(own).push_back('\0');
}

bool FileSet::contains(std::string_view path, const EntryStatus& status) const {
    return has_entry(paths_, version_of(path, status));
}

bool FileSet::has_entry(Index& index, std::string_view entry) const {
    const std::hash<std::string_view> hash_of{};
    if (index.bytes < entries_.size()) {
        while (index.bytes < entries_.size()) {
            const std::string_view next = &entries_[index.bytes];
            if (next.starts_with('v') == entry.starts_with('v'))
                index.entries.emplace_back(hash_of(next), index.bytes);
            index.bytes += next.size() + 1;
        }
        std::ranges::sort(index.entries);
    }
    const std::pair<std::size_t, std::size_t> first{hash_of(entry), 0};
    for (auto one = std::ranges::lower_bound(index.entries, first);
         one != index.entries.end() && one->first == first.first; ++one)
        if (entry == &entries_[one->second]) return true;
    return false;
}

}  // namespace shoal::client
