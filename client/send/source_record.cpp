#include "client/send/source_record.hpp"

#include <sys/stat.h>

#include <chrono>
#include <exception>
#include <string_view>
#include <system_error>
#include <utility>

#include "client/content/hard_links.hpp"
#include "client/send/hash_checkpoints.hpp"
#include "client/send/hash_file.hpp"
#include "common/base/time_of_day.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {
namespace {

constexpr std::string_view kRecordTitle = "shoal hashes 1\n";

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
    cache_.unfinished->replace(load_checkpoint(checkpoint_file()));
}

std::filesystem::path SourceRecord::checkpoint_of(const std::filesystem::path& record) {
    return record.empty() ? "" : record.string() + ".unfinished";
}

void SourceRecord::load() {
    const nlohmann::json in = read_hash_file(file_, kRecordTitle);
    snapshot_ = in.at("snapshot").get<std::string>();
    for (const nlohmann::json& file : in.at("files"))
        files_[file.at(0).get<std::string>()] = {{file.at(1), file.at(2), file.at(3), file.at(4)},
                                                 file.at(5).get<std::string>()};
    for (const nlohmann::json& one : in.at("groups")) {
        manifest::HashCache::Group& group = cache_.groups[one.at(0).get<std::string>()];
        group.pieces = pieces_from_json(one.at(1));
        if (one.size() > 3) group.first_path = one[3].get<std::string>();
        chunks::ChunkIndex index = index_from_json(one.at(2));
        if (index.chunks.empty()) continue;
        cache_.sizes = index.sizes;
        group.chunks = std::move(index.chunks);
    }
}

void SourceRecord::save(const std::filesystem::path& source, std::uint64_t max_unsaved) const {
    if (bytes_ > max_unsaved) write(source);
    if (std::error_code ignored; cache_.unfinished->groups().empty())
        std::filesystem::remove(checkpoint_file(), ignored);
}

void SourceRecord::write(const std::filesystem::path& source) const {
    using nlohmann::json;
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
    for (const auto& [key, group] : cache_.groups)
        groups.push_back({key, pieces_to_json(group.pieces), index_to_json({cache_.sizes, group.chunks}),
                          group.first_path});
    write_hash_file(
        file_, kRecordTitle,
        {{"snapshot", snapshot_.string()}, {"files", std::move(files)}, {"groups", std::move(groups)}});
}

bool SourceRecord::is_unchanged(const manifest::WalkedFile& file) const {
    const auto known = files_.find(file.path);
    return !file.version.empty() && known != files_.end() && known->second.stamp == file.stamp() &&
           !known->second.version.empty();
}

void SourceRecord::validate_versions(manifest::Walk& walk) const {
    const std::chrono::nanoseconds now = time_of_day().time_since_epoch();
    for (manifest::WalkedFile& file : walk.files) {
        if (is_unchanged(file))
            file.version = files_.at(file.path).version;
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
