#include "client/send/source_record.hpp"

#include <sys/stat.h>

#include <chrono>
#include <cstring>
#include <exception>
#include <nlohmann/json.hpp>
#include <string_view>
#include <system_error>
#include <utility>

#include "client/content/hard_links.hpp"
#include "common/base/time_of_day.hpp"
#include "common/posix/file_io.hpp"
#include "hashing/hex_digest.hpp"

namespace shoal::client {
namespace {

constexpr std::string_view kRecordTitle = "shoal hashes 1\n";

std::string record_checksum(std::string_view body) {
    return hashing::hex_digest(hashing::Algorithm::kSha256, body);
}

}  // namespace

std::optional<FileStamp> source_stamp(const std::filesystem::path& path) {
    auto stamp = content_stamp(path, true);
    if (stamp) stamp->device = 0;
    return stamp;
}

SourceRecord::SourceRecord(std::filesystem::path file) : file_(std::move(file)) {
    try {
        load();
    } catch (const std::exception&) {  // everything is hashed then
        files_.clear();
        cache_ = {};
    }
}

void SourceRecord::load() {
    constexpr std::size_t kChecksumDigits = 64;
    const std::string bytes = read_file(file_, manifest::kMaxManifestBytes);
    const std::string body = bytes.substr(kRecordTitle.size() + kChecksumDigits);
    if (!bytes.starts_with(std::string(kRecordTitle) + record_checksum(body))) return;
    const nlohmann::json in = nlohmann::json::from_cbor(body);
    snapshot_ = in.at("snapshot").get<std::string>();
    for (const nlohmann::json& file : in.at("files"))
        files_[file.at(0).get<std::string>()] = {{file.at(1), file.at(2), file.at(3), file.at(4)},
                                                 file.at(5).get<std::string>()};
    for (const nlohmann::json& one : in.at("groups")) {
        manifest::HashCache::Group& group = cache_.groups[one.at(0).get<std::string>()];
        const auto& pieces = one.at(1).get_binary();
        const auto& cut = one.at(2).get_binary();
        group.pieces.resize(pieces.size() / sizeof(hashing::Sha1Digest));
        std::memcpy(group.pieces.data(), pieces.data(), group.pieces.size() * sizeof(hashing::Sha1Digest));
        if (one.size() > 3) group.first_path = one[3].get<std::string>();
        if (cut.empty()) continue;
        auto index = chunks::read_chunk_index(std::string(cut.begin(), cut.end())).value();
        cache_.sizes = index.sizes;
        group.chunks = std::move(index.chunks);
    }
}

void SourceRecord::save(const std::filesystem::path& source) const {
    using nlohmann::json;
    if (!worth_saving()) return;
    json files = json::array();
    for (const auto& [path, file] : files_) {
        // The next process does not know which ctimes the snapshots of this one have caused.
        std::int64_t changed_ns = file.stamp.changed_ns;
        if (struct stat info{}; !snapshot_.empty() && ::stat((source / path).c_str(), &info) == 0 &&
                                source_stamp(source / path) == file.stamp)
            changed_ns = nanoseconds_of(info.st_ctim);
        files.push_back(
            {path, file.stamp.size, file.stamp.inode, file.stamp.modified_ns, changed_ns, file.version});
    }
    json groups = json::array();
    for (const auto& [key, group] : cache_.groups) {
        std::vector<std::uint8_t> pieces;
        for (const hashing::Sha1Digest& piece : group.pieces)
            pieces.insert(pieces.end(), piece.begin(), piece.end());
        const std::string cut =
            group.chunks.empty() ? "" : chunks::write_chunk_index({cache_.sizes, group.chunks});
        groups.push_back({key, json::binary(std::move(pieces)),
                          json::binary(std::vector<std::uint8_t>(cut.begin(), cut.end())), group.first_path});
    }
    std::string body;
    json::to_cbor(
        json{{"snapshot", snapshot_.string()}, {"files", std::move(files)}, {"groups", std::move(groups)}},
        body);
    write_file_atomically(file_, std::string(kRecordTitle) + record_checksum(body) + body, Overwrite::kYes);
}

void SourceRecord::validate_versions(manifest::Walk& walk) const {
    const std::chrono::nanoseconds now = time_of_day().time_since_epoch();
    for (manifest::WalkedFile& file : walk.files) {
        if (file.version.empty()) continue;
        const auto known = files_.find(file.path);
        if (known != files_.end() && known->second.stamp == file.stamp() && !known->second.version.empty())
            file.version = known->second.version;
        else if (file.stamp().is_racy(now.count()))
            file.version.clear();
    }
}

void SourceRecord::remember(const manifest::Walk& walk, std::filesystem::path snapshot) {
    snapshot_ = std::move(snapshot);
    files_.clear();
    bytes_ = 0;
    for (const manifest::WalkedFile& file : walk.files) {
        if (file.symlink.empty()) files_[file.path] = {file.stamp(), file.version};
        bytes_ += file.size;
    }
}

std::optional<SourceRecord::Version> SourceRecord::last_version(const std::string& path) const {
    const auto file = files_.find(path);
    if (file == files_.end()) return std::nullopt;
    Version version{file->second.stamp, {}};
    const auto copy = snapshot_.empty() ? std::nullopt : stamp_of(snapshot_ / path);
    // A hard link shows every write to the source.
    if (copy && copy->size == version.stamp.size &&
        (copy->inode != version.stamp.inode || copy->modified_ns == version.stamp.modified_ns))
        version.copy = snapshot_ / path;
    return version;
}

std::filesystem::path SourceRecord::unchanged_copy(const manifest::WalkedFile& file) const {
    const auto last = last_version(file.path);
    std::error_code error;
    const bool usable = last && !last->copy.empty() && !files_.at(file.path).version.empty() &&
                        source_stamp(file.on_disk) == last->stamp &&
                        !std::filesystem::equivalent(file.on_disk, last->copy, error);
    return usable ? last->copy : "";
}

}  // namespace shoal::client
