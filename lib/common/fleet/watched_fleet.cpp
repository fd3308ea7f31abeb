#include "common/fleet/watched_fleet.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <string>
#include <utility>

#include "common/base/env_variable.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/user_directories.hpp"

namespace shoal::fleet {

namespace {

/// Empty for root, whose HOME may be that of another user, and for a user without a home.
std::filesystem::path user_fleet_path() {
    const std::filesystem::path configuration =
        ::geteuid() == 0 ? "" : user_directory("XDG_CONFIG_HOME", ".config");
    return configuration.empty() ? "" : configuration / "shoal" / kFileName;
}

}  // namespace

std::filesystem::path default_fleet_path() {
    const std::filesystem::path own = user_fleet_path();
    return ::access(own.c_str(), F_OK) == 0 ? own : std::filesystem::path(kDefaultDirectory) / kFileName;
}

std::filesystem::path writable_fleet_path() {
    const std::filesystem::path usual = default_fleet_path();
    const std::filesystem::path own = user_fleet_path();
    return own.empty() || ::access(usual.parent_path().c_str(), W_OK) == 0 ? usual : own;
}

WatchedFleet::WatchedFleet(const std::filesystem::path& option) {
    if (option == "none") return;
    path_ = option.empty() ? default_fleet_path() : std::filesystem::absolute(option);
    if (option.empty() && !file_exists()) return;
    const Lock lock(mutex_);
    seen_ = stamp();
    own_ = fleet_ = std::make_shared<const Fleet>(read_fleet_file(path_), 1);
}

std::shared_ptr<const Fleet> WatchedFleet::current() const {
    const Lock lock(mutex_);
    return fleet_;
}

bool WatchedFleet::file_exists() const {
    struct stat status {};
    // A user who may not search the directory has always been able to use the programs, outside any fleet.
    return !path_.empty() &&
           (::lstat(path_.c_str(), &status) == 0 || (errno != ENOENT && errno != ENOTDIR && errno != EACCES));
}

WatchedFleet::Stamp WatchedFleet::stamp() const {
    struct stat status {};
    if (::stat(path_.c_str(), &status) != 0) return {-1, errno, 0, 0};
    return {static_cast<std::int64_t>(status.st_ino), status.st_size, nanoseconds_of(status.st_ctim),
            std::int64_t{status.st_mode} + (std::int64_t{status.st_gid} << 16)};
}

void WatchedFleet::refresh(bool force) {
    const Lock lock(mutex_);
    if (!fleet_ && !file_exists()) return;
    const Stamp now = stamp();
    if (now == seen_ && !force) return;
    seen_ = now;
    const int version = fleet_ ? fleet_->version() + 1 : 1;
    try {
        auto next = std::make_shared<const Fleet>(read_fleet_file(path_), version);
        if (own_ && !next->has_mark(own_->mark())) {
            FleetFile nobody;
            nobody.trackers = own_->file().trackers;
            nobody.tls = own_->file().tls;
            nobody.secrets = {new_secret()};
            fleet_ = std::make_shared<const Fleet>(std::move(nobody), version);
            return log::error("the fleet file is now that of another fleet, which needs a restart",
                              {{"file", path_.string()}});
        }
        own_ = fleet_ = std::move(next);
        log::info("fleet file reloaded", {{"file", path_.string()},
                                          {"secrets", std::to_string(fleet_->file().secrets.size())},
                                          {"clients", std::to_string(fleet_->file().clients.size())}});
    } catch (const Error& failure) {
        log::error(fleet_ ? "the fleet file cannot be used, so its previous content stays in effect"
                          : "the fleet file cannot be used, so all requests are refused",
                   {{"error", failure.what()}});
        if (!fleet_) fleet_ = std::make_shared<const Fleet>(FleetFile{}, version);
    }
}

bool WatchedFleet::is_replaced() const {
    const Lock lock(mutex_);
    return own_ && own_ != fleet_;
}

std::string WatchedFleet::claim(std::string_view mark, std::string_view state,
                                std::string_view alternative) const {
    const Lock lock(mutex_);
    if (own_ && (mark.empty() || own_->has_mark(mark))) return own_->mark();
    // A shell may have the variable for the sake of other commands.
    const bool by_variable = env_variable({"SHOAL_FLEET"}) == "none";
    if (mark.empty() || (path_.empty() && !by_variable)) return {};
    throw Error(
        ExitCode::kUsage, state,
        own_            ? fmt::format("it belongs to another fleet than {}", path_.string())
        : path_.empty() ? "it belongs to a fleet, and SHOAL_FLEET is 'none'"
                        : fmt::format("it belongs to a fleet, and {} is missing", path_.string()),
        fmt::format("restore that fleet's file, or {}; one start with '--fleet none'{} takes it out of "
                    "the fleet, and serves it to outsiders",
                    alternative, by_variable ? " and without the variable" : ""));
}

}  // namespace shoal::fleet
