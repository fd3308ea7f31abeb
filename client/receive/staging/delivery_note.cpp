#include "client/receive/staging/delivery_note.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "client/content/existing_content.hpp"
#include "client/receive/update/directories.hpp"
#include "client/receive/update/move_aside.hpp"
#include "client/receive/update/tree_update.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/rename.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

std::optional<DeliveryNote> DeliveryNote::load(const fs::path& file) {
    if (!is_there(file)) return std::nullopt;
    const std::string text = read_file(file, manifest::kMaxManifestBytes);
    std::istringstream lines(text);
    DeliveryNote note;
    Legacy legacy;
    lines >> note.inode >> legacy.old;
    std::string path;
    for (std::uint64_t inode = 0; lines >> inode && lines.get() == ' ' && std::getline(lines, path);) {
        note.files.push_back(path);
        legacy.inodes.push_back(inode);
    }
    if (const std::size_t steps = text.find("\nshoal "); steps != std::string::npos)
        note.steps = decode_steps(std::string_view(text).substr(steps + 1));
    else
        note.legacy = std::move(legacy);
    return note;
}

void DeliveryNote::save(const fs::path& file) const {
    std::string text = fmt::format("{} 0\n", inode);
    for (const std::string& path : files) text += fmt::format("0 {}\n", path);
    write_file_atomically(file, text + encode_steps(steps), Overwrite::kYes);
}

bool DeliveryNote::is_done(const fs::path& content) const {
    if (inode != 0 && inode_of(content) == inode) return true;
    using enum UpdateStep::Kind;
    std::vector<UpdateStep> changes = steps;
    for (std::size_t i = 0; legacy && i < files.size(); ++i)
        changes.push_back({kIncoming, files[i], legacy->inodes[i]});
    return !changes.empty() && std::ranges::all_of(changes, [&](const UpdateStep& step) {
        if (step.kind == kPutBack || step.kind == kCopy) return true;
        return inode_of(text_below(content, step.path)) == step.inode &&
               (step.inode != 0 || step.kind == kOutgoing);
    });
}

namespace {

void finish_legacy_renames(const DeliveryNote& note, const DeliveryNote::Legacy& legacy,
                           const UpdatePaths& paths, const fs::path& note_file) {
    const auto keep = [&](const fs::path& old, const fs::path& place) {
        if (legacy.old != DeliveryNote::Legacy::kKept || !is_there(old) || fs::is_symlink(old)) return;
        const WritableDirectory writable(old);
        move_to_numbered_name(old, place.string() + ".old");
    };
    for (std::size_t i = 0; i < note.files.size() && !fs::is_symlink(paths.staged); ++i) {
        const fs::path from = paths.staged / note.files[i];
        const fs::path place = paths.live / note.files[i];
        if (inode_of(place) == legacy.inodes[i]) {
            keep(from, place);
        } else if (inode_of(from) == legacy.inodes[i]) {
            keep(place, place);
            if (legacy.old == DeliveryNote::Legacy::kRemoved) delete_all(place);
            make_directories(place.parent_path());
            if (const int reason = rename_to_free_name(from, place)) throw file_error(place.string(), reason);
        }
    }
    if (!note.files.empty()) return sync_folder(paths.live);
    if (!note.is_done(paths.live)) {
        if (!TreeUpdate::resume(paths, [] {})) return;
        // With the next note, this directory would be taken for the old version.
        delete_all(paths.staged);
        write_file_atomically(note_file, fmt::format("{} {}", inode_of(paths.live), legacy.old),
                              Overwrite::kYes);
    }
    for (const fs::path& old : {paths.staged, paths.old}) keep(old, paths.live);
    for (const fs::path& written : {paths.stand_ins, paths.aside})
        if (is_there(written)) log_moved_aside(paths.live, move_to_extra(written, paths.live));
}

}  // namespace

void finish_legacy_delivery(const DeliveryNote& note, const fs::path& staging, const fs::path& content) {
    const fs::path staged = staging / "content" / content.filename();
    const fs::path scratch = staging / "update";
    try {
        finish_legacy_renames(note, note.legacy.value(),
                              {staged, content, staged, staging / "replaced", scratch / "stand-ins",
                               scratch / "aside", scratch},
                              staging / "delivery");
    } catch (const Error& error) {
        log::warning("cannot finish an interrupted update", {{"why", error.what()}});
    }
}

}  // namespace shoal::client
