#include "client/receive/reuse/reuse.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <thread>
#include <unordered_map>

#include "client/content/existing_content.hpp"
#include "client/content/file_copy.hpp"
#include "client/content/hard_links.hpp"
#include "client/content/rewritten_files.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/lost_writes.hpp"
#include "manifest/open_writers.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

void delete_entry(const fs::path& path) {
    unlink_files(path);
    delete_recursively(path);
}

/// An unfinished file that is shorter than a piece is cheap to copy again, and its bytes may be wrong.
void delete_unfinished_copies(const manifest::Manifest& wanted, const fs::path& from, const fs::path& to) {
    for (const manifest::FileEntry& file : wanted.files) {
        const fs::path copy = file_path(wanted, file, to);
        if (std::error_code missing;
            fs::file_size(copy, missing) < std::min<std::uint64_t>(file.size, wanted.piece_size) &&
            is_there(file_path(wanted, file, from)))
            delete_entry(copy);
    }
}

/// The superseded download may still be finishing a write. A file that it does not close is dropped.
void take_partial(const fs::path& partial, const fs::path& to) {
    std::error_code error;
    if (!is_there(to) && !fs::is_symlink(partial, error)) {
        manifest::Walk walk;
        if (fs::is_regular_file(partial, error))
            walk.files.emplace_back().on_disk = partial;
        else
            for (const fs::directory_entry& entry : fs::recursive_directory_iterator(partial))
                if (!entry.is_symlink() && entry.is_regular_file())
                    walk.files.emplace_back().on_disk = entry.path();
        constexpr int kMaxWaits = 40;
        for (int waits = 0; waits < kMaxWaits && !manifest::files_open_for_writing(walk).empty(); ++waits)
            std::this_thread::sleep_for(std::chrono::milliseconds(50));
        for (const std::string& file : manifest::files_open_for_writing(walk)) delete_entry(file);
        fs::rename(partial, to, error);
    }
    delete_entry(partial);
}

/// A copy has the older bytes until they are overwritten, so nobody may reach it who cannot read those.
void protect_copies(const manifest::Manifest& wanted, const fs::path& older, const fs::path& staging) {
    mode_t denied = 0;
    struct stat info {};
    const auto check = [&](const fs::path& path) {
        if (::stat(path.c_str(), &info) != 0) return;
        if ((info.st_mode & S_IRGRP) == 0) denied |= S_IRWXG;
        if ((info.st_mode & S_IROTH) == 0) denied |= S_IRWXO;
    };
    check(older);
    for (const std::string_view directory : manifest::directories_of(wanted.files, {}))
        check(older / directory);
    for (const manifest::FileEntry& file : wanted.files) check(file_path(wanted, file, older));
    if (::stat(staging.c_str(), &info) == 0 && (info.st_mode & denied) != 0)
        change_mode(staging, info.st_mode & ALLPERMS & ~denied);
}

/// Returns the remaining files without those that were rewritten entirely.
manifest::Manifest worth_copying(const std::string& manifest_bytes, const SharedFiles& shared,
                                 const fs::path& from, const manifest::CreateProgressFunction& progress) {
    manifest::Manifest files = shared.rest;
    const auto is_large = [&](const manifest::FileEntry& file) { return file.size > files.piece_size; };
    if (std::ranges::none_of(files.files, is_large)) return files;
    const RewrittenFiles rewritten = find_rewritten_files(
        manifest_bytes, manifest::parse_manifest(manifest_bytes, files.name), from, shared.pieces, progress);
    std::erase_if(files.files, [&](const auto& file) { return rewritten.paths.contains(file.path); });
    return files;
}

}  // namespace

void prune_staged(const manifest::Manifest& wanted, const fs::path& root) {
    if (!is_there(root)) return;
    std::unordered_map<std::string_view, std::uint64_t> sizes;
    for (const manifest::FileEntry& file : wanted.files)
        if (file.symlink.empty())
            sizes.emplace(wanted.single_file ? std::string_view(".") : file.path, file.size);
    manifest::PathSet directories = manifest::directories_of(wanted.files, {});
    if (!wanted.single_file) directories.insert(".");
    const auto is_usable = [&](const fs::directory_entry& entry) {
        const std::string path = entry.path().lexically_relative(root);
        if (entry.is_symlink()) return false;
        if (entry.is_directory()) return directories.contains(path);
        const auto size = sizes.find(path);
        return entry.is_regular_file() && size != sizes.end() && entry.file_size() <= size->second &&
               entry.hard_link_count() == 1;
    };
    if (!is_usable(fs::directory_entry(root))) return delete_entry(root);
    if (wanted.single_file) return;
    std::vector<fs::path> unwanted;
    for (const fs::directory_entry& entry : fs::recursive_directory_iterator(root))
        if (!is_usable(entry)) unwanted.push_back(entry.path());
    for (const fs::path& path : unwanted) delete_entry(path);
}

ReusedContent reuse_older_version(const std::string& manifest_bytes, const manifest::Manifest& wanted,
                                  const OlderVersion& older, const fs::path& to,
                                  const manifest::CreateProgressFunction& progress) {
    if (is_there(older.partial)) take_partial(older.partial, to);
    prune_staged(wanted, to);
    const bool has_partial = !older.partial.empty() && is_there(to);
    if (!has_partial && is_there(to) && is_there(older.path))
        delete_unfinished_copies(wanted, older.path, to);
    drop_unconfirmed_cache(to);
    SharedFiles shared{.rest = wanted, .pieces = older.pieces};
    if (!older.replaced.empty()) {
        protect_copies(wanted, older.replaced, to.parent_path());
        shared = share_intact_files(manifest_bytes, wanted, older.replaced, to, progress);
        shared.pieces = either(std::move(shared.pieces), older.pieces);
    } else if (older.release.verified) {
        shared = share_files(manifest_bytes, older.release, to, progress, &wanted);
    }
    const bool has_older = is_there(older.path) && (!older.files || !older.files->empty());
    const fs::path from = has_older ? older.path : older.release.root;
    // Other downloads check the space before they come here. For these, it depends on the hard links.
    if (!older.partial.empty() || !older.replaced.empty()) require_space_for_copy(shared.rest, to);
    if (is_there(from)) {
        protect_copies(shared.rest, from, to.parent_path());
        copy_content(worth_copying(manifest_bytes, shared, from, progress), from, to, progress);
    }
    const bool described = shared.earlier_is_intact && from == older.release.root;
    const KnownContent known{shared.pieces,
                             described ? older.release.manifest : "",
                             older.files,
                             has_partial,
                             stamps_below(wanted, to, path_set(shared.linked)),
                             {shared.sources.begin(), shared.sources.end()}};
    return {reuse_chunks(manifest_bytes, shared.rest, from, to, progress, known), shared.linked};
}

}  // namespace shoal::client
