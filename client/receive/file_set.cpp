#include "client/receive/file_set.hpp"

#include <fmt/format.h>

#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {
namespace {

constexpr std::string_view kFileSetHeader = "shoal files 1\n";

std::string version_of(std::string_view path, const struct stat& status) {
    if (S_ISDIR(status.st_mode)) return fmt::format("d {}", path);
    return fmt::format("{},{},{}.{:09} {}", status.st_ino, status.st_size, status.st_mtim.tv_sec,
                       status.st_mtim.tv_nsec, path);
}

}  // namespace

FileSet FileSet::decode(std::string_view bytes) {
    FileSet set;
    if (!bytes.starts_with(kFileSetHeader)) return set;
    bytes.remove_prefix(kFileSetHeader.size());
    for (std::size_t end = bytes.find('\0'); end != std::string_view::npos; end = bytes.find('\0')) {
        set.entries_.emplace_hint(set.entries_.end(), bytes.substr(0, end));
        bytes.remove_prefix(end + 1);
    }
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
    std::string bytes(kFileSetHeader);
    for (const std::string& entry : entries_) bytes.append(entry).push_back('\0');
    return bytes;
}

void FileSet::save(const std::filesystem::path& file) const {
    write_file_atomically(file, encode(), Overwrite::kYes);
    // A file system that refuses this has no private content, whose names the file would reveal.
    change_mode(file, S_IRUSR | S_IWUSR);
}

void FileSet::add(std::string_view path, const struct stat& status) {
    entries_.insert(version_of(path, status));
}

void FileSet::add_if(const FileSet& other, const std::function<bool(std::string_view)>& accept) {
    for (const std::string& entry : other.entries_)
        if (accept(std::string_view(entry).substr(entry.find(' ') + 1))) entries_.insert(entry);
}

bool FileSet::contains(std::string_view path, const struct stat& status) const {
    return entries_.contains(version_of(path, status));
}

}  // namespace shoal::client
