#include "client/channels/publish/selection_snapshot.hpp"

#include <algorithm>
#include <cstdint>
#include <vector>

#include "common/base/error.hpp"
#include "common/text/printable.hpp"

namespace shoal::client {
namespace {

Error changed_while_published(const manifest::WalkedFile& file) {
    return {ExitCode::kMismatch, printable(file.on_disk), "changed while it was being published"};
}

}  // namespace

std::set<std::string> files_to_copy(const std::filesystem::path& root, const SettledSelection& selection) {
    std::vector<const manifest::WalkedFile*> files;
    for (const manifest::WalkedFile& file : selection.walk.files)
        if (selection.mutable_files.contains(file.path)) files.push_back(&file);
    std::ranges::sort(files,
                      [](const auto* one, const auto* other) { return one->modified > other->modified; });
    constexpr std::uint64_t kMaxCopiedBytes = 256 << 20;
    constexpr std::uint64_t kBlock = 4096;
    std::uint64_t left =
        std::min<std::uint64_t>(kMaxCopiedBytes, std::filesystem::space(root).available / 20);
    std::set<std::string> chosen;
    for (const manifest::WalkedFile* file : files) {
        if (file->size + kBlock > left) continue;
        left -= file->size + kBlock;
        chosen.insert(file->path);
    }
    return chosen;
}

std::unique_ptr<ContentSnapshot> snapshot_selection(const std::filesystem::path& root,
                                                    const SettledSelection& selection,
                                                    const SourceRecord& record,
                                                    const std::set<std::string>& copied,
                                                    const std::set<std::string>& copied_before) {
    std::vector<const manifest::WalkedFile*> from_source;
    auto snapshot =
        ContentSnapshot::take_selected(root, selection.walk, [&](const manifest::WalkedFile& file) {
            ContentSnapshot::FileSource from;
            from.copy = copied.contains(file.path);
            const auto last = record.last_version(file.path);
            if (selection.held.contains(file.path)) {
                from.earlier = file.on_disk;
            } else if (last && last->stamp == file.stamp()) {
                if (source_stamp(file.on_disk) != last->stamp)
                    from.earlier = last->copy;  // it was deleted or replaced after the scan
                else if (from.copy || !copied_before.contains(file.path))
                    from.earlier = record.unchanged_copy(file);
            }
            if (selection.captured.contains(file.path))
                from.bytes = selection.captured.at(file.path).get();
            else if (from.earlier.empty())
                from_source.push_back(&file);
            return from;
        });
    for (const manifest::WalkedFile* file : from_source)
        if (stamp_of(snapshot->content() / file->path).value_or(FileStamp{}).inode != file->inode &&
            source_stamp(file->on_disk) != file->stamp())
            throw changed_while_published(*file);
    return snapshot;
}

void require_unwritten(const SettledSelection& selection, const ContentSnapshot& snapshot) {
    for (const manifest::WalkedFile& file : selection.walk.files) {
        if (selection.captured.contains(file.path)) continue;  // its copy may reuse the inode's number
        const FileStamp copy = stamp_of(snapshot.content() / file.path).value_or(FileStamp{});
        if (copy.size != file.size || (copy.inode == file.inode && copy.modified_ns != file.modified))
            throw changed_while_published(file);
    }
}

}  // namespace shoal::client
