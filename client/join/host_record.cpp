#include "client/join/host_record.hpp"

#include <unistd.h>

#include <algorithm>

#include <nlohmann/json.hpp>

#include "client/channels/follow/follow_store.hpp"
#include "common/fleet/watched_fleet.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/file_lock.hpp"
#include "common/posix/list_directory.hpp"
#include "common/posix/machine_name.hpp"
#include "common/posix/mount_table.hpp"
#include "common/posix/user_directories.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::client::join {

namespace {

namespace fs = std::filesystem;

fs::path record_path(const fs::path& base, const std::string& name, bool has_left) {
    return base / (has_left ? "left" : "joined") / name;
}

/// Returns the record that the state of `candidate` names, if that state is on this machine.
std::optional<HostRecord> owner_of_state(const HostRecord& candidate) {
    const fs::path named = daemon::backup_directory(candidate.state);
    auto owner = named.empty() ? std::nullopt : HostRecord::load(candidate.base, named.filename());
    return owner && owner->state == candidate.state ? owner : std::nullopt;
}

}  // namespace

HostRecord HostRecord::for_directory(const fs::path& base, const std::string& directory) {
    return {.base = base,
            .name = machine_name(),
            .directory = directory,
            .state = directory.empty() ? user_directory("XDG_STATE_HOME", ".local/state") / "shoal"
                                       : fs::path(directory) / ".shoal-state",
            .fleet_file = fleet::writable_fleet_path()};
}

std::optional<HostRecord> HostRecord::load(const fs::path& base, const std::string& name) {
    for (const bool has_left : {false, true}) {
        const fs::path path = record_path(base, name, has_left);
        const std::string text = text_or_nothing(path);
        if (text.empty()) continue;
        const nlohmann::json stored = try_parse_json(text);
        if (!stored.is_object() || stored.value("format", 0) != 1)
            throw Error(ExitCode::kRefused, path.string(), "is damaged, or was written by a newer shoal",
                        "use that version, or delete the file");
        HostRecord record = for_directory(base, stored.at("directory"));
        record.name = name;
        record.has_left = has_left;
        record.program = stored.at("program");
        record.version = stored.value("version", "");
        record.mount = stored.value("mount", "");
        record.state = stored.value("state", record.state);
        record.fleet_file = stored.value("fleet", record.fleet_file);
        record.zone = stored.value("zone", "");
        return record;
    }
    return std::nullopt;
}

std::vector<HostRecord> HostRecord::load_joined(const fs::path& base) {
    std::vector<HostRecord> records;
    for (const std::string& name : names_in(base / "joined")) {
        try {
            if (auto record = name.starts_with('.') ? std::nullopt : load(base, name))
                records.push_back(std::move(*record));
        } catch (const Error&) {  // It concerns only the host that has this name.
        }
    }
    return records;
}

std::optional<HostRecord> HostRecord::find(const fs::path& base, const std::vector<HostRecord>& candidates) {
    std::optional<HostRecord> named = load(base, machine_name());
    if (auto owner = named ? owner_of_state(*named) : std::nullopt) return owner;
    for (const HostRecord& candidate : candidates)
        if (auto owner = owner_of_state(candidate)) return owner;
    return named;
}

void HostRecord::save() const {
    const fs::path path = record_path(base, name, has_left);
    const std::string text = dump_json(nlohmann::json{{"format", 1},
                                                      {"program", program},
                                                      {"version", version},
                                                      {"directory", directory},
                                                      {"mount", mount},
                                                      {"state", state},
                                                      {"fleet", fleet_file},
                                                      {"zone", zone}});
    make_directories(path.parent_path());
    if (text_or_nothing(path) != text) write_file_atomically(path, text, Overwrite::kYes);
    fs::remove(record_path(base, name, !has_left));
    ::rmdir((base / "left").c_str());
    if (has_left) return delete_recursively(own_directory());
    make_directories(own_directory());
    const fs::path link = own_directory() / "shoal";
    if (std::error_code missing; fs::read_symlink(link, missing) == program) return;
    const fs::path next = link.string() + ".new";
    fs::remove(next);
    fs::create_symlink(program, next);
    fs::rename(next, link);
}

void HostRecord::remove() const {
    for (const bool left : {false, true}) fs::remove(record_path(base, name, left));
    ::rmdir((base / "left").c_str());
    delete_recursively(own_directory());
}

bool HostRecord::is_disk_mounted() const {
    if (mount.empty()) return true;
    if (::access((mount + "/.").c_str(), F_OK) != 0) return false;  // This starts an automount.
    return std::ranges::any_of(
        mount_table(), [this](const Mount& one) { return one.point == mount && one.type != "autofs"; });
}

bool HostRecord::is_state_in_use() const {
    const fs::path lock = fs::path(state) / "lock";
    return fs::exists(lock) && FileLock(lock, 0600).state() == FileLock::State::kBusy;
}

fs::path records_directory() {
    return user_directory("XDG_CONFIG_HOME", ".config") / "shoal";
}

std::string mount_point_of(const fs::path& path) {
    const std::string point = mount_of(fs::canonical(path)).point;
    return point == "/" ? "" : point;
}

std::string text_or_nothing(const fs::path& path) try {
    constexpr std::size_t kMaxBytes = 1 << 20;
    return read_file(path, kMaxBytes);
} catch (const Error& failure) {
    if (failure.error_number() != ENOENT) throw;
    return {};
}

}  // namespace shoal::client::join
