#include "client/content/content_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string_view>
#include <utility>

#include "client/content/hard_links.hpp"
#include "common/posix/for_each_index.hpp"
#include "manifest/tree.hpp"

namespace shoal::client {
namespace {

const char* what_happened(const std::optional<FileStamp>& before, const std::optional<FileStamp>& now) {
    if (!now) return "is not there any more";
    if (!before) return "is there now";
    if (now->inode != before->inode) return "was replaced";
    if (now->size != before->size) return "has another size";
    if (now->modified_ns != before->modified_ns) return "was written to";
    return "was touched";
}

/// FNV-1a: stays the same from one version of the program to the next.
class Mark {
  public:
    void add(std::string_view bytes) {
        for (const char byte : bytes)
            value_ = (value_ ^ static_cast<unsigned char>(byte)) * 1'099'511'628'211u;
    }
    void add(std::uint64_t number) {
        for (int shift = 0; shift < 64; shift += 8)
            value_ = (value_ ^ (number >> shift & 0xff)) * 1'099'511'628'211u;
    }
    [[nodiscard]] std::uint64_t value() const { return value_ == 0 ? 1 : value_; }

  private:
    std::uint64_t value_ = 14'695'981'039'346'656'037u;
};

}  // namespace

manifest::PathSet path_set(const std::vector<StampedFile>& files) {
    manifest::PathSet paths;
    for (const StampedFile& file : files) paths.insert(file.path);
    return paths;
}

ContentWatch::ContentWatch(const manifest::Manifest& manifest, const std::filesystem::path& path,
                           bool directories)
    : root_(path.string()),
      in_snapshot_(path.parent_path().filename().string().starts_with(kSnapshotPrefix)) {
    const auto add = [this](std::string_view below) { files_.push_back({std::string(below), {}}); };
    files_.reserve(manifest.files.size());
    for (const manifest::FileEntry& file : manifest.files) {
        if (!file.pad && file.symlink.empty()) add(manifest.single_file ? std::string_view() : file.path);
    }
    marked_ = files_.size();
    if (directories && !manifest.single_file) {
        add({});
        for (const std::string_view directory :
             manifest::directories_of(manifest.files, manifest.tree_entries))
            add(directory);
    }
    for_each_index(files_.size(), [this](std::size_t at) { files_[at].stamp = stamp(on_disk(files_[at])); });
}

ContentWatch::ContentWatch(const manifest::Walk& walk, const std::filesystem::path& path)
    : root_(path.string()), in_snapshot_(false) {
    files_.reserve(walk.files.size());
    for (const manifest::WalkedFile& file : walk.files)
        if (file.symlink.empty())
            files_.push_back(
                {walk.single_file ? "" : file.path,
                 file.followed ? stamp(file.on_disk)
                               : FileStamp{file.size, file.inode, file.modified, file.changed, file.device}});
    marked_ = files_.size();
}

std::string ContentWatch::on_disk(const File& file) const {
    return file.path.empty() || root_.ends_with('/') ? root_ + file.path : root_ + '/' + file.path;
}

std::optional<FileStamp> ContentWatch::stamp(const std::string& path, bool follow) const {
    auto now = content_stamp(path, follow);
    if (now && in_snapshot_) now->changed_ns = 0;
    return now;
}

void ContentWatch::move_to(const std::filesystem::path& new_root,
                           const std::function<bool(const std::string&)>& stays) {
    root_ = new_root.string();
    expect_new_ctimes();
    for_each_index(files_.size(), [&](std::size_t at) {
        if (stays(files_[at].path)) files_[at].stamp = stamp(on_disk(files_[at]));
    });
}

void ContentWatch::widen_to(const manifest::Manifest& manifest) {
    std::vector<File> all;
    std::size_t next = 0;
    for (const manifest::FileEntry& file : manifest.files) {
        if (file.pad || !file.symlink.empty()) continue;
        const bool is_watched = next < marked_ && files_[next].path == file.path;
        all.push_back(is_watched ? std::move(files_[next++]) : File{file.path, {}});
    }
    files_ = std::move(all);
    marked_ = files_.size();
    next_ = 0;
}

void ContentWatch::extend_back_to(const ContentWatch& earlier) {
    auto next = earlier.files_.begin();
    for (File& file : std::span(files_).first(marked_)) {
        if (next == earlier.files_.end() || next->path != file.path) continue;
        if (next->stamp && !(earlier.expects_new_ctimes_ && file.stamp &&
                             file.stamp->size_and_time() == next->stamp->size_and_time()))
            file.stamp = next->stamp;
        ++next;
    }
}

bool ContentWatch::is_unchanged(std::size_t file, const std::string& path) const {
    return file < marked_ && files_[file].stamp && files_[file].stamp == stamp(path, true);
}

std::string ContentWatch::changed(std::size_t most) {
    std::vector<const char*> seen(std::min(most, files_.size()));
    for_each_index(seen.size(), [&](std::size_t at) {
        const File& file = files_[(next_ + at) % files_.size()];
        if (ignores_empty_ && file.stamp && file.stamp->size == 0) return;
        if (const auto now = stamp(on_disk(file)); now != file.stamp)
            seen[at] = what_happened(file.stamp, now);
    });
    for (const char* const change : seen) {
        const File& file = files_[std::exchange(next_, (next_ + 1) % files_.size())];
        if (change != nullptr) return fmt::format("{} {}", on_disk(file), change);
    }
    return {};
}

bool ContentWatch::has_other_version() const {
    return std::ranges::any_of(std::span(files_).first(marked_), [this](const File& file) {
        const auto now = stamp(on_disk(file));
        return now && !(file.stamp && file.stamp->is_same_version(*now));
    });
}

std::int64_t ContentWatch::last_change_ns() const {
    std::int64_t last = 0;
    for (const File& file : std::span(files_).first(marked_))
        if (file.stamp) last = std::max(last, file.stamp->changed_ns);
    return last;
}

std::uint64_t ContentWatch::mark() const {
    Mark mark;
    for (const File& file : std::span(files_).first(marked_)) {
        mark.add(file.path);
        if (!file.stamp) continue;
        for (const std::uint64_t number :
             {file.stamp->size, file.stamp->inode, static_cast<std::uint64_t>(file.stamp->modified_ns)})
            mark.add(number);
    }
    return mark.value();
}

}  // namespace shoal::client
