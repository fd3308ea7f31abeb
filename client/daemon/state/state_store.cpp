#include "client/daemon/state/state_store.hpp"

#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <exception>
#include <fstream>
#include <system_error>
#include <unordered_set>
#include <utility>

#include "client/daemon/state/state_database.hpp"
#include "client/daemon/state/state_files.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/base/mutex.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

constexpr TorrentNumber kSession = 0;  // the number that no torrent has

/// A copy of what state.db holds, for clients that ask for a manifest's path. The daemon never depends on it.
fs::path manifest_copy_path(const fs::path& state_folder, TorrentNumber torrent) {
    return fs::absolute(state_folder / "manifests" / (std::to_string(torrent) + ".torrent"));
}

bool file_holds(const fs::path& file, const std::string& bytes) {
    std::error_code error;
    if (fs::file_size(file, error) != bytes.size()) return false;
    std::string there(bytes.size(), '\0');
    return std::ifstream(file, std::ios::binary).read(there.data(), std::ssize(there)) && there == bytes;
}

}  // namespace

/// Reads manifests from any thread, also while the store writes, over a connection that it opens on first
/// use.
class StateStore::ManifestReader {
  public:
    explicit ManifestReader(fs::path file) : file_(std::move(file)) {}

    /// Throws Error (kFileSystem), also where there is none.
    std::string read(TorrentNumber torrent) {
        constexpr int kBusyTimeoutMs = 5000;
        const Lock lock(mutex_);
        try {
            if (!query_) {
                database_.emplace(file_.string(), SQLite::OPEN_READWRITE, kBusyTimeoutMs);
                query_.emplace(*database_, "SELECT bytes FROM manifest WHERE number = ?");
            }
            query_->bind(1, torrent);
            const bool found = query_->executeStep();
            std::string bytes = found ? query_->getColumn(0).getString() : std::string();
            query_->reset();  // it holds up the writer's checkpoints otherwise
            if (found) return bytes;
        } catch (const SQLite::Exception& failure) {
            query_.reset();
            database_.reset();
            throw Error(ExitCode::kFileSystem, file_.string(), failure.what());
        }
        throw Error(ExitCode::kFileSystem, file_.string(),
                    "has no manifest for torrent " + std::to_string(torrent));
    }

  private:
    const fs::path file_;
    Mutex mutex_;
    std::optional<SQLite::Database> database_ SHOAL_GUARDED_BY(mutex_);
    std::optional<SQLite::Statement> query_ SHOAL_GUARDED_BY(mutex_);
};

StateStore::StateStore(fs::path folder, std::chrono::milliseconds patience,
                       const std::function<void()>& prepare)
    : folder_(std::move(folder)), database_file_(folder_ / "state.db") {
    make_directories(folder_);
    // Trackers' keys are in here.
    ::chmod(folder_.c_str(), S_IRWXU | S_IRGRP | S_IXGRP);
    lock_ = FileLock(folder_ / "lock", 0600);
    constexpr std::chrono::milliseconds kPause{50};
    for (; lock_.state() == FileLock::State::kBusy && patience.count() > 0; patience -= kPause) {
        ::poll(nullptr, 0, static_cast<int>(kPause.count()));
        lock_ = FileLock(folder_ / "lock", 0600);
    }
    if (lock_.state() == FileLock::State::kBusy) {
        throw Error(ExitCode::kFailed, folder_.string(), "another daemon is using this state directory",
                    "stop it, or choose another --state-dir");
    }
    if (lock_.state() == FileLock::State::kUnsupported) {
        throw Error(ExitCode::kFailed, folder_.string(),
                    "the file system does not support locks, which the state database needs",
                    "choose a --state-dir on a local file system");
    }
    if (prepare) prepare();
    database_ = std::make_unique<Database>(database_file_);
    // The directory's group may be that of all users.
    for (const char* name : {"state.db", "state.db-wal", "state.db-shm"})
        ::chmod((folder_ / name).c_str(), S_IRUSR | S_IWUSR);
    ::chmod((folder_ / "manifests").c_str(), S_IRWXU);
    manifests_ = std::make_unique<ManifestReader>(database_file_);
    take_in_files();
}

StateStore::~StateStore() {
    manifests_.reset();  // the last connection removes SQLite's log
    database_.reset();
}

std::unordered_set<std::string> StateStore::saved_hashes() const {
    std::unordered_set<std::string> hashes;
    for (const TorrentNumber number : database_->numbers()) {
        try {
            hashes.insert(read_record(database_->record(number).value_or("")).hash);
        } catch (const Error&) {
            continue;  // load() sets it aside
        }
    }
    return hashes;
}

void StateStore::take_in_files() {
    std::size_t count = 0;
    std::optional<std::unordered_set<std::string>> saved;  // before these files
    database_->at_once([&] {
        count = 0;
        for_each_torrent_file(folder_,
                              [&](const TorrentRecord& record, const std::optional<std::string>& bytes) {
                                  if (!saved) saved = saved_hashes();
                                  // Taken in before, and then the daemon was killed: the store knows more.
                                  if (saved->contains(record.hash)) return;
                                  TorrentNumber number = record.number;
                                  // An older version ran in between, and counted from one again.
                                  while (database_->record(number)) ++number;
                                  database_->save_record(number, write_record(record));
                                  if (bytes) database_->save_manifest(number, *bytes);
                                  ++count;
                              });
        const auto session = read_session_file(folder_);
        if (session && !database_->record(kSession)) database_->save_record(kSession, write_record(*session));
    });
    database_->flush();
    remove_state_files(folder_);
    if (count > 0) log::info("imported the state files into state.db", {{"torrents", std::to_string(count)}});
}

void StateStore::set_aside(const std::string& name, const std::string& text, const std::string& why) const {
    const fs::path path = folder_ / "torrents" / name;
    std::string now = path.string();
    try {
        fs::create_directories(path.parent_path());
        write_file_atomically(path, text, Overwrite::kYes, 0600);
    } catch (const std::exception& failure) {
        now = failure.what();
    }
    log::error("state file set aside", {{"file", database_file_.string()}, {"why", why}, {"now", now}});
}

std::vector<TorrentNumber> StateStore::torrents() const {
    return database_->numbers();
}

void StateStore::remove_orphans() {
    database_->remove_orphans();
}

std::optional<TorrentRecord> StateStore::load(TorrentNumber torrent) {
    if (gathered_.contains(torrent)) write_gathered();
    const auto text = database_->record(torrent);
    if (!text) return std::nullopt;
    try {
        TorrentRecord record = read_record(*text);
        record.number = torrent;
        return record;
    } catch (const Error& failure) {
        const std::string name = std::to_string(torrent);
        set_aside(name + ".json.damaged", *text, failure.what());
        // For who mends the record, or adds the torrent again.
        if (const auto bytes = database_->manifest(torrent))
            set_aside(name + ".torrent", *bytes, "its record is damaged");
        remove(torrent);
        return std::nullopt;
    }
}

SessionRecord StateStore::load_session() {
    const auto text = database_->record(kSession);
    if (!text) return {};
    try {
        return read_session_record(*text);
    } catch (const Error& failure) {
        set_aside("session.json.damaged", *text, failure.what());
        database_->remove_record(kSession);
        return {};
    }
}

void StateStore::save(const TorrentRecord& record) {
    write_with_gathered([&] { database_->save_record(record.number, write_record(record)); });
}

void StateStore::save(const SessionRecord& record) {
    write_with_gathered([&] { database_->save_record(kSession, write_record(record)); });
}

void StateStore::save(const TorrentRecord& record, const std::string& manifest) {
    write_with_gathered([&] {
        database_->save_manifest(record.number, manifest);
        database_->save_record(record.number, write_record(record));
    });
}

void StateStore::save_soon(TorrentRecord record, bool keep_swarm_state) {
    Gathered& gathered = gathered_[record.number];
    if (keep_swarm_state && gathered.record.number != 0 && !gathered.keep_swarm_state) {
        record.have = std::move(gathered.record.have);
        record.swarm_state = std::move(gathered.record.swarm_state);
        record.staged_files = std::move(gathered.record.staged_files);
        keep_swarm_state = false;
    }
    gathered = {std::move(record), keep_swarm_state};
}

void StateStore::save_soon(TorrentRecord record, std::string manifest) {
    gathered_manifests_[record.number] = std::move(manifest);
    save_soon(std::move(record));
}

void StateStore::write_gathered() {
    if (!gathered_.empty()) write_with_gathered([] {});
}

void StateStore::write_with_gathered(const std::function<void()>& work) {
    for (auto& [number, gathered] : gathered_)
        if (std::exchange(gathered.keep_swarm_state, false)) take_swarm_state(gathered.record);
    database_->at_once([&] {
        for (const auto& [number, manifest] : gathered_manifests_) database_->save_manifest(number, manifest);
        for (const auto& [number, gathered] : gathered_)
            database_->save_record(number, write_record(gathered.record));
        work();
    });
    gathered_.clear();
    gathered_manifests_.clear();
}

void StateStore::take_swarm_state(TorrentRecord& record) {
    const auto text = database_->record(record.number);
    if (!text) return;
    try {
        TorrentRecord saved = read_record(*text);
        record.have = std::move(saved.have);
        record.swarm_state = std::move(saved.swarm_state);
        if (record.needs_delivery()) record.staged_files = std::move(saved.staged_files);
    } catch (const Error&) {
        return;  // damaged, and about to be replaced
    }
}

void StateStore::save_manifest(TorrentNumber torrent, const std::string& bytes) {
    // A manifest that is still gathered would overwrite this one.
    if (gathered_manifests_.contains(torrent)) write_gathered();
    database_->at_once([&] { database_->save_manifest(torrent, bytes); });
}

std::optional<std::string> StateStore::manifest(TorrentNumber torrent) const {
    const auto gathered = gathered_manifests_.find(torrent);
    if (gathered != gathered_manifests_.end()) return gathered->second;
    return database_->manifest(torrent);
}

std::function<std::string()> StateStore::manifest_reader(TorrentNumber torrent) const {
    // Small enough for a std::function to need no memory beside itself: there is one for each torrent.
    return [reader = manifests_.get(), torrent] { return reader->read(torrent); };
}

std::string StateStore::manifest_file(TorrentNumber torrent) const {
    const auto bytes = manifest(torrent);
    if (!bytes) return {};
    const fs::path path = manifest_copy_path(folder_, torrent);
    if (file_holds(path, *bytes)) return path.string();
    std::error_code error;
    ::mkdir(path.parent_path().c_str(), S_IRWXU);
    // Not synced: one request may ask for thousands, and a damaged copy is replaced before it is named again.
    std::ofstream file(path, std::ios::binary);
    file << *bytes;
    file.close();
    if (file) return path.string();
    fs::remove(path, error);
    return {};
}

void StateStore::set_manifest_aside(TorrentNumber torrent, const std::string& why) {
    set_aside(std::to_string(torrent) + ".torrent.damaged", database_->manifest(torrent).value_or(""), why);
    database_->remove_manifest(torrent);
}

void StateStore::remove(TorrentNumber torrent) {
    gathered_.erase(torrent);
    gathered_manifests_.erase(torrent);
    std::error_code ignored;
    fs::remove(manifest_copy_path(folder_, torrent), ignored);
    // The record first: a manifest without a record is nothing, a record without its manifest a fault.
    database_->remove_record(torrent);
    database_->remove_manifest(torrent);
}

void StateStore::flush() {
    write_gathered();
    database_->flush();
}

}  // namespace shoal::daemon
