#include "client/session/disk/storage_jobs.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <libtorrent/session_handle.hpp>
#include <libtorrent/torrent_flags.hpp>
#include <libtorrent/torrent_status.hpp>
#include <system_error>

#include "client/session/disk/libtorrent_versions.hpp"
#include "client/session/disk/parts_file.hpp"
#include "common/posix/empty_folders.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/move_file.hpp"

namespace shoal::client::disk {

namespace fs = std::filesystem;

namespace {

/// Bytes, -1 where there is no such file, or -2 with errno where that can't be told.
std::int64_t size_of(const std::string& path) {
    struct stat info {};
    if (::stat(path.c_str(), &info) == 0) return info.st_size;
    return errno == ENOENT || errno == ENOTDIR ? -1 : -2;
}

bool exists(const std::string& path) {
    struct stat info {};
    return ::lstat(path.c_str(), &info) == 0;
}

std::string parent_of(const std::string& path) {
    return path.substr(0, path.rfind('/') + 1);
}

void remove_empty_folders(const lt::file_storage& files, const std::string& folder) {
    std::vector<fs::path> paths;
    for (const lt::file_index_t file : files.file_range()) {
        if (files.file_absolute_path(file)) continue;
        std::string path = files.file_path(file);
        if (paths.empty() || parent_of(path) != parent_of(paths.back().native()))
            paths.emplace_back(std::move(path));
    }
    shoal::remove_empty_folders(paths, folder);
}

/// Is its path in a hidden folder, where nothing is finished?
bool hidden(const Storage& storage, lt::file_index_t file) {
    return storage.path_of(file).find("/.shoal-") != std::string::npos;
}

using FileSet = lt::typed_bitfield<lt::file_index_t>;

/// @param full  receives the wanted files that have their full size
lt::status_t prepare(Storage& storage, FileSet& full, lt::storage_error& error) {
    storage.clear_parts();
    lt::status_t result{};
    const bool has_parts = exists(storage.parts_path());
    std::string missing_directory;
    for (const lt::file_index_t file : storage.files().file_range()) {
        if (storage.files().pad_file_at(file) ||
            (storage.files().file_size(file) == 0 && storage.wanted(file)))
            continue;
        const std::string path = storage.path_of(file);
        const bool in_missing = !missing_directory.empty() && path.starts_with(missing_directory);
        const std::int64_t size = in_missing ? -1 : size_of(path);
        if (size == -1 && !in_missing && size_of(parent_of(path)) == -1) missing_directory = parent_of(path);
        if (size == -2) {
            fail(error, errno, file, lt::operation_t::file_stat);
            return result;
        }
        if (size > storage.files().file_size(file)) result = result | disk_status::oversized_file;
        if (storage.wanted(file)) {
            if (size >= storage.files().file_size(file)) full.set_bit(file);
            if (size >= 0 || storage.read_only() || !has_parts || !left_in_parts(storage, file)) continue;
            // Killed when it was chosen. Which of its pieces were there, its owner may not know.
            if (!take_out_of_parts(storage, file, error)) return result;
            result = result | disk_status::need_full_check;
        } else if (size < 0) {
            storage.mark_in_parts(file);
        } else if (hidden(storage, file) && !put_into_parts(storage, file, error)) {
            return result;
        }
    }
    return result;
}

bool link_files(const Storage& storage, const std::vector<std::string>& links, bool& linked,
                lt::storage_error& error) {
    for (std::size_t index = 0; index < links.size(); ++index) {
        if (links[index].empty()) continue;
        const lt::file_index_t file(static_cast<int>(index));
        const std::string path = storage.path_of(file);
        const auto reason = create_parents(path);
        if (!reason && ::link(links[index].c_str(), path.c_str()) == 0) {
            linked = true;
        } else if (reason || errno != EEXIST) {
            fail(error, reason ? reason.value() : errno, file, lt::operation_t::file_hard_link);
            return false;
        }
    }
    return true;
}

/// Every file that is said to be complete must be as long as it should be, and of every other one with a
/// piece something must be there.
bool as_recorded(const Storage& storage, const FileSet& full, const lt::add_torrent_params& resume,
                 lt::storage_error& error) {
    const bool seed =
        (resume.flags & lt::torrent_flags::seed_mode) ||
        (resume.have_pieces.size() >= storage.files().num_pieces() && resume.have_pieces.all_set());
    for (const lt::file_index_t file : storage.files().file_range()) {
        const std::int64_t bytes = storage.files().file_size(file);
        if (storage.files().pad_file_at(file) || bytes == 0 || full.get_bit(file)) continue;
        if (!storage.wanted(file) && !(resume.flags & lt::torrent_flags::seed_mode)) continue;
        bool expected = seed;
        const lt::piece_index_t end(static_cast<int>((storage.files().file_offset(file) + bytes - 1) /
                                                     storage.files().piece_length()) +
                                    1);
        for (lt::piece_index_t piece = storage.files().piece_index_at_file(file);
             !expected && piece < std::min(end, resume.have_pieces.end_index()); ++piece) {
            expected = resume.have_pieces.get_bit(piece);
        }
        if (!expected) continue;
        const std::int64_t size = size_of(storage.path_of(file));
        if (size == -2) {
            fail(error, errno, file, lt::operation_t::file_stat);
            return false;
        }
        if (size < 0 || (seed && size < bytes)) {
            error = lt::storage_error(lt::errors::mismatching_file_size, file, lt::operation_t::check_resume);
            return false;
        }
    }
    return true;
}

bool has_any_file(const Storage& storage) {
    for (const lt::file_index_t file : storage.files().file_range()) {
        if (!storage.files().pad_file_at(file) && size_of(storage.path_of(file)) > 0) return true;
    }
    return false;
}

}  // namespace

lt::status_t check_files(Storage& storage, const lt::add_torrent_params* resume,
                         const std::vector<std::string>& links, lt::storage_error& error) {
    FileSet full(storage.files().num_files(), false);
    const lt::status_t oversized = prepare(storage, full, error);
    if (error) return disk_status::fatal_disk_error | oversized;
    bool linked = false;
    if (!link_files(storage, links, linked, error)) return disk_status::fatal_disk_error | oversized;
    const bool recorded =
        resume != nullptr && (!resume->have_pieces.empty() || (resume->flags & lt::torrent_flags::seed_mode));
    const bool trusted =
        recorded ? !linked && as_recorded(storage, full, *resume, error) : !has_any_file(storage);
    return (trusted ? lt::status_t{} : disk_status::need_full_check) | oversized;
}

lt::status_t move_files(Storage& storage, const std::string& folder, lt::move_flags_t flags,
                        lt::storage_error& error) {
    const fs::path target = fs::absolute(folder);
    std::vector<std::pair<std::string, std::string>> moves;
    lt::status_t result = lt::status_t{};
    std::vector<lt::file_index_t> which;
    std::string same_directory;
    for (const lt::file_index_t file : storage.files().file_range()) {
        if (storage.files().file_absolute_path(file) || storage.files().pad_file_at(file)) continue;
        const std::string to = storage.files().file_path(file, target.native());
        if (parent_of(to) == same_directory) continue;
        // Our owner moved it, and reaches it by both names.
        if (is_same_inode(storage.path_of(file), to)) {
            if (is_same_inode(parent_of(storage.path_of(file)), parent_of(to)))
                same_directory = parent_of(to);
            continue;
        }
        if (flags != lt::move_flags_t::always_replace_files && exists(to)) {
            if (flags == lt::move_flags_t::fail_if_exist) {
                fail(error, EEXIST, file, lt::operation_t::file_stat);
                return disk_status::file_exist;
            }
            result = disk_status::need_full_check;
            continue;
        }
        moves.emplace_back(storage.path_of(file), to);
        which.push_back(file);
    }
    if (const std::string to = (target / storage.parts_name()).string();
        !is_same_inode(storage.parts_path(), to)) {
        moves.emplace_back(storage.parts_path(), to);
        which.push_back(lt::torrent_status::error_file_partfile);
    }
    storage.close_files();
    if (!storage.intact(error)) return disk_status::fatal_disk_error;
    std::error_code made;
    fs::create_directories(target, made);
    if (made) {
        fail(error, made.value(), lt::torrent_status::error_file_none, lt::operation_t::mkdir);
        return disk_status::fatal_disk_error;
    }
    for (std::size_t i = 0; i < moves.size(); ++i) {
        const int reason = move_file(moves[i].first, moves[i].second);
        if (reason == 0) continue;
        fail(error, reason, which[i], lt::operation_t::file_rename);
        for (std::size_t back = i; back-- > 0;) move_file(moves[back].second, moves[back].first);
        remove_empty_folders(storage.files(), target.string());
        return disk_status::fatal_disk_error;
    }
    remove_empty_folders(storage.files(), storage.folder());
    storage.set_folder(target.string());
    return result;
}

void rename_file(Storage& storage, lt::file_index_t file, const std::string& name, lt::storage_error& error) {
    if (file < lt::file_index_t(0) || file >= storage.files().end_file()) return;
    const std::string from = storage.path_of(file);
    auto renamed = std::make_unique<lt::file_storage>(storage.files());
    renamed->rename_file(file, name);
    const std::string to = renamed->file_path(file, storage.folder());
    // What has its place in the parts' file is not there; what is would be somebody else's.
    if (!storage.in_parts(file) && !is_same_inode(from, to)) {
        const bool moves = exists(from);
        storage.close_files();
        const int reason = moves && exists(to) ? EEXIST : move_file(from, to);
        if (reason != 0) return fail(error, reason, file, lt::operation_t::file_rename);
    }
    storage.close_files();
    storage.set_files(std::move(renamed));
}

void remove_files(Storage& storage, lt::remove_flags_t what, lt::storage_error& error) {
    storage.close_files();
    const auto unlink_file = [&](const std::string& path, lt::file_index_t file) {
        if (::unlink(path.c_str()) != 0 && errno != ENOENT && errno != ENOTDIR) {
            fail(error, errno, file, lt::operation_t::file_remove);
        }
    };
    if (what & lt::session_handle::delete_files) {
        for (const lt::file_index_t file : storage.files().file_range()) {
            if (!storage.files().pad_file_at(file)) unlink_file(storage.path_of(file), file);
        }
        remove_empty_folders(storage.files(), storage.folder());
    }
    unlink_file(storage.parts_path(), lt::torrent_status::error_file_partfile);
    ::unlink(growing_path(storage).c_str());  // of a choice that was killed
}

void choose_files(Storage& storage, FileChoices& choices, lt::storage_error& error) {
    for (lt::file_index_t file(0); file < choices.end_index() && file < storage.files().end_file(); ++file) {
        if (storage.files().pad_file_at(file)) continue;
        const bool was_wanted = storage.wanted(file);
        const bool is_wanted = choices[file] != lt::dont_download;
        bool moved = true;
        if (!was_wanted && is_wanted) {
            moved = !storage.in_parts(file) || take_out_of_parts(storage, file, error);
        } else if (was_wanted && !is_wanted && size_of(storage.path_of(file)) < 0) {
            storage.mark_in_parts(file);
        } else if (was_wanted && !is_wanted && hidden(storage, file)) {
            moved = put_into_parts(storage, file, error);
        }
        if (!moved) {
            choices = storage.choices();
            return;
        }
        storage.set_choice(file, choices[file]);
    }
}

}  // namespace shoal::client::disk
