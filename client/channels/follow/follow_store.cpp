#include "client/channels/follow/follow_store.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <exception>
#include <system_error>

#include "channel/ed25519.hpp"
#include "common/base/digest.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"
#include "common/text/hex.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostBytes = 4u << 20;
constexpr const char* kFolder = "channels";
constexpr const char* kHost = "host";
constexpr const char* kAssignments = "assignments";
constexpr const char* kBackupNote = "joined";

/// "camera/latest" -> "camera+latest": no name of a channel holds a '+'.
std::string file_name(std::string_view channel, std::string_view ending) {
    std::string name(channel);
    std::replace(name.begin(), name.end(), '/', '+');
    return name.append(ending);
}

std::string unfollowed_name(const FollowRecord& record) {
    return sha256_hex(record.folder).append(FollowStore::kUnfollowed);
}

void remove_file(const fs::path& path) {
    std::error_code error;
    fs::remove(path, error);
    if (error) throw file_error(path.string(), error.value());
}

}  // namespace

FollowStore::FollowStore(const fs::path& state_folder)
    : folder_(state_folder / kFolder), backup_(backup_directory(state_folder)) {
    make_directories(folder_);
    // Whoever writes here has programs run: nobody but the owner, whatever the umask.
    ::chmod(folder_.c_str(), S_IRWXU | S_IRGRP | S_IXGRP);
}

std::vector<FollowRecord> FollowStore::load(std::string_view extension) const {
    std::vector<FollowRecord> records;
    for (const std::string& name : list_directory(folder_)) {
        const fs::path file = folder_ / name;
        if (file.extension() != extension) continue;
        try {
            records.push_back(read_follow_record(read_file(file, kMostBytes)));
        } catch (const std::exception& failure) {
            std::error_code ignored;
            fs::rename(file, file.string() + ".damaged", ignored);
            log::error("record of a followed channel set aside",
                       {{"file", file.string()}, {"why", failure.what()}});
        }
    }
    return records;
}

void FollowStore::save(std::string_view channel, const FollowRecord& record) const {
    write_file_atomically(folder_ / file_name(channel, ".json"), write_record(record), Overwrite::kYes, 0600);
    back_up(channel, record);
}

void FollowStore::back_up(std::string_view channel, const FollowRecord& record) const try {
    if (backup_.empty()) return;
    const std::string hooks_name = file_name(channel, ".hooks");
    const std::map<std::string, std::string> files{
        {file_name(channel, ".json"), write_record(record.settings())},
        {hooks_name, write_hooks(hooks(channel))},
        {kHost, read_file(folder_ / kHost, kMostBytes)}};
    std::string all;
    for (const auto& [name, text] : files) all += text;
    std::string& stored = backed_up_[std::string(channel)];
    if (stored == all) return;
    make_directories(backup_ / kFolder);
    for (const auto& [name, text] : files)
        write_file_atomically(backup_ / kFolder / name, text, Overwrite::kYes, 0600);
    stored = all;
} catch (const Error& failure) {
    log::warning("the channel would be lost with the state directory",
                 {{"channel", std::string(channel)}, {"why", failure.what()}});
}

void FollowStore::remove(std::string_view channel, const FollowRecord* left, bool keeps_hooks) const {
    backed_up_.erase(std::string(channel));
    for (const std::string_view ending : {".json", ".hooks"})
        if (!backup_.empty() && !(keeps_hooks && ending == ".hooks"))
            remove_file(backup_ / kFolder / file_name(channel, ending));
    // Unlike save_unfollowed(), this needs no free space.
    if (std::error_code ignored; left != nullptr)
        std::filesystem::rename(folder_ / file_name(channel, ".json"), folder_ / unfollowed_name(*left),
                                ignored);
    remove_file(folder_ / file_name(channel, ".json"));
    if (!keeps_hooks) remove_hooks(channel);
    sync_folder(folder_);
}

std::string FollowStore::assignments() const {
    return fs::exists(folder_ / kAssignments) ? read_file(folder_ / kAssignments, kMostBytes) : "";
}

void FollowStore::save_assignments(const std::string& text) const {
    write_file_atomically(folder_ / kAssignments, text, Overwrite::kYes, 0600);
    if (backup_.empty()) return;
    make_directories(backup_ / kFolder);
    for (const char* const name : {kHost, kAssignments})
        write_file_atomically(backup_ / kFolder / name, read_file(folder_ / name, kMostBytes),
                              Overwrite::kYes, 0600);
}

void FollowStore::save_unfollowed(const FollowRecord& record) const {
    try {
        write_file_atomically(folder_ / unfollowed_name(record), write_record(record), Overwrite::kYes, 0600);
    } catch (const Error& failure) {
        log::warning("'shoal clean' may not find these releases",
                     {{"directory", record.folder}, {"why", failure.what()}});
    }
}

void FollowStore::forget_unfollowed(const FollowRecord& record) const {
    remove_file(folder_ / unfollowed_name(record));
}

FollowHooks FollowStore::hooks(std::string_view channel) const {
    const fs::path path = folder_ / file_name(channel, ".hooks");
    struct stat info {};
    if (::lstat(path.c_str(), &info) != 0) {
        if (errno == ENOENT) return {};
        throw file_error(path.string(), errno);
    }
    if (!S_ISREG(info.st_mode) || (info.st_uid != 0 && info.st_uid != ::geteuid()))
        throw Error(ExitCode::kUsage, path.string(),
                    "is not a regular file owned by the daemon's user or root", "follow the channel again");
    return read_hooks(read_file(path, kMostBytes));
}

void FollowStore::remove_hooks(std::string_view channel) const {
    remove_file(folder_ / file_name(channel, ".hooks"));
}

void FollowStore::replace_host_id() const {
    write_file_atomically(folder_ / kHost, random_id(), Overwrite::kYes, 0640);
}

std::string random_id() {
    channel::Sha256 random{};
    channel::fill_randomly(random.data(), random.size());
    return hex(channel::view(random));
}

std::string FollowStore::host_id(std::string_view host_name) const {
    const fs::path path = folder_ / kHost;
    std::error_code error;
    if (!fs::exists(path, error)) replace_host_id();
    constexpr std::size_t kDigits = 16;
    const std::string seed =
        fmt::format("{}\n{}", read_file(path, kMostBytes),
                    backup_.empty() ? std::string(host_name) : backup_.filename().string());
    return sha256_hex(seed).substr(0, kDigits);
}

fs::path backup_directory(const fs::path& state_folder) {
    std::error_code unknown;
    return fs::exists(state_folder / kBackupNote, unknown) ? read_file(state_folder / kBackupNote, kMostBytes)
                                                           : "";
}

void use_backup_directory(const fs::path& state_folder, const fs::path& directory) {
    if (backup_directory(state_folder) == directory) return;
    make_directories(state_folder / kFolder);
    if (!fs::exists(state_folder / "state.db"))
        for (const std::string& name : names_in(directory / kFolder))
            write_file_atomically(state_folder / kFolder / name,
                                  read_file(directory / kFolder / name, kMostBytes), Overwrite::kYes, 0600);
    write_file_atomically(state_folder / kBackupNote, directory.native(), Overwrite::kYes);
}

void discard_backup(const fs::path& directory) {
    delete_recursively(directory / kFolder);
}

fs::path hooks_path(const fs::path& state_folder, std::string_view channel) {
    return state_folder / kFolder / file_name(channel, ".hooks");
}

}  // namespace shoal::daemon
