#include "client/receive/replacement/tree_listing.hpp"

#include <sys/stat.h>

#include <boost/endian/conversion.hpp>

#include "common/base/error.hpp"
#include "manifest/tree.hpp"

namespace shoal::client {
namespace {

constexpr std::size_t kModeBytes = 2;
constexpr std::size_t kEntryBytes = kModeBytes + 8;

}  // namespace

TreeListing list_tree(const manifest::Manifest& manifest) {
    if (manifest.single_file) return {{"", {S_IFREG}}};
    TreeListing listing{{"", {S_IFDIR}}};
    for (const manifest::FileEntry& file : manifest.files)
        if (!file.pad)
            listing.try_emplace(listing.end(), file.path)->second.type =
                file.symlink.empty() ? S_IFREG : S_IFLNK;
    for (const std::string_view directory : manifest::directories_of(manifest.files, manifest.tree_entries))
        listing[std::string(directory)].type = S_IFDIR;
    for (const manifest::TreeEntry& entry : manifest.tree_entries)
        if (!entry.link.empty()) listing[entry.path].type = S_IFLNK;
    std::size_t number = 0;
    for (auto& [path, entry] : listing) entry.number = number++;
    return listing;
}

std::string encode_attributes(const TreeListing& listing) {
    std::string bytes(listing.size() * kEntryBytes, '\0');
    auto* next = reinterpret_cast<unsigned char*>(bytes.data());
    for (const auto& [path, entry] : listing) {
        boost::endian::store_little_u16(next, static_cast<std::uint16_t>(entry.mode));
        boost::endian::store_little_s64(next + kModeBytes, entry.modified_ns);
        next += kEntryBytes;
    }
    return bytes;
}

void decode_attributes(std::string_view bytes, TreeListing& listing) {
    if (bytes.size() != listing.size() * kEntryBytes)
        throw Error(ExitCode::kFailed, "the list of permissions", "does not match the list of files");
    const auto* next = reinterpret_cast<const unsigned char*>(bytes.data());
    for (auto& [path, entry] : listing) {
        entry.mode = boost::endian::load_little_u16(next) & kSentModeBits;
        entry.modified_ns = boost::endian::load_little_s64(next + kModeBytes);
        next += kEntryBytes;
    }
}

}  // namespace shoal::client
