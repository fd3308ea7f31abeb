#include "client/daemon/state/state_database.hpp"

#include <SQLiteCpp/Exception.h>
#include <SQLiteCpp/Transaction.h>
#include <fmt/format.h>
#include <sqlite3.h>

#include <cerrno>
#include <set>
#include <system_error>
#include <utility>

#include "common/base/error.hpp"
#include "common/base/log.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;

constexpr int kPrimaryCode = 0xff;  // of an extended one
constexpr int kLayout = 1;

constexpr const char* kTables = R"(
CREATE TABLE record (                      -- JSON; the session's has number 0
    number INTEGER PRIMARY KEY,
    text TEXT NOT NULL
);
CREATE TABLE manifest (
    number INTEGER PRIMARY KEY,
    bytes BLOB NOT NULL
);
CREATE TABLE flush (                       -- see StateStore::Database::flush
    id INTEGER PRIMARY KEY CHECK (id = 1),
    count INTEGER NOT NULL
);
INSERT INTO flush VALUES (1, 0);
PRAGMA user_version = 1;
)";

/// SQLite calls it an I/O error where it cannot enlarge the file that its processes share.
bool disk_is_full(const fs::path& file) {
    constexpr std::uintmax_t kLeast = 64 * 1024;
    std::error_code error;
    const fs::space_info space = fs::space(file.parent_path(), error);
    return !error && space.available < kLeast;
}

Error told(const SQLite::Exception& failure, const fs::path& file) {
    switch (failure.getErrorCode() & kPrimaryCode) {
        case SQLITE_FULL:
            return file_error(file.string(), ENOSPC);
        case SQLITE_IOERR:
            return file_error(file.string(), disk_is_full(file) ? ENOSPC : EIO);
        case SQLITE_READONLY:
        case SQLITE_CANTOPEN:
        case SQLITE_PERM:
            return file_error(file.string(), EACCES);
        default:
            return {ExitCode::kFileSystem, file.string(), failure.what()};
    }
}

bool is_damage(const SQLite::Exception& failure) {
    const int code = failure.getErrorCode() & kPrimaryCode;
    return code == SQLITE_CORRUPT || code == SQLITE_NOTADB;
}

void bind_value(SQLite::Statement& statement, bool text, const std::string& value) {
    if (text) return statement.bindNoCopy(2, value);
    statement.bindNoCopy(2, value.data(), static_cast<int>(value.size()));
}

SQLite::Database open(const fs::path& file) {
    constexpr int kBusyTimeoutMs = 5000;  // somebody makes a copy of it
    SQLite::Database database(file.string(), SQLite::OPEN_READWRITE | SQLite::OPEN_CREATE, kBusyTimeoutMs);
    database.exec("PRAGMA journal_mode = WAL");
    // Against the end of the process WAL is safe in any mode. flush() is there for the end of the machine.
    database.exec("PRAGMA synchronous = NORMAL");
    database.exec("PRAGMA wal_autocheckpoint = 2000");  // pages of 4 KiB: each one waits for the disk
    database.exec("PRAGMA journal_size_limit = 67108864");
    const int version = database.execAndGet("PRAGMA user_version").getInt();
    if (version > kLayout)
        throw Error(ExitCode::kFailed, file.string(), "written by a newer version of this program",
                    "run the newer version, or choose another --state-dir");
    if (version == 0) {
        SQLite::Transaction transaction(database);
        database.exec(kTables);
        transaction.commit();
    }
    return database;
}

/// Each row that can be read.
void copy_readable(const fs::path& damaged, const char* table, SQLite::Database& into) {
    std::set<std::int64_t> numbers;
    const SQLite::Database from(damaged.string(), SQLite::OPEN_READWRITE);
    for (const char* const order : {"ASC", "DESC"}) {  // up to the damage from both sides
        try {
            SQLite::Statement all(from,
                                  fmt::format("SELECT number FROM {} ORDER BY number {}", table, order));
            while (all.executeStep()) numbers.insert(all.getColumn(0).getInt64());
        } catch (const SQLite::Exception&) {
            continue;
        }
    }
    SQLite::Transaction transaction(into);
    std::size_t lost = 0;
    for (const std::int64_t number : numbers) {
        try {
            SQLite::Statement row(from, fmt::format("SELECT * FROM {} WHERE number = ?", table));
            row.bind(1, number);
            if (!row.executeStep()) continue;
            const std::string value = row.getColumn(1).getString();
            SQLite::Statement copy(into, fmt::format("INSERT OR IGNORE INTO {} VALUES (?, ?)", table));
            copy.bind(1, number);
            bind_value(copy, row.getColumn(1).isText(), value);
            copy.exec();
        } catch (const SQLite::Exception&) {
            ++lost;
        }
    }
    transaction.commit();
    log::info(
        "recovered state from a damaged file",
        {{"what", table}, {"count", std::to_string(numbers.size() - lost)}, {"lost", std::to_string(lost)}});
}

SQLite::Database open_or_mend(const fs::path& file) {
    try {
        try {
            SQLite::Database database = open(file);
            const std::string found = database.execAndGet("PRAGMA quick_check(1)").getString();
            // The check tells of a read that failed only in its text. The file may be whole then, and to copy
            // it from a disk that fails would lose torrents.
            if (found.contains(fmt::format("error code={}", SQLITE_IOERR_CORRUPTFS)))
                throw SQLite::Exception(found, SQLITE_IOERR);
            if (found != "ok") throw SQLite::Exception(found, SQLITE_CORRUPT);
            return database;
        } catch (const SQLite::Exception& failure) {
            if (!is_damage(failure)) throw;
            const fs::path aside = file.string() + ".damaged";
            for (const char* const suffix : {"", "-wal"}) {
                std::error_code ignored;  // a log need not be there
                fs::rename(file.string() + suffix, aside.string() + suffix, ignored);
            }
            fs::remove(file.string() + "-shm");
            log::error("state file set aside",
                       {{"file", file.string()}, {"why", failure.what()}, {"now", aside.string()}});
            SQLite::Database fresh = open(file);
            for (const char* const table : {"record", "manifest"}) {
                try {
                    copy_readable(aside, table, fresh);
                } catch (const SQLite::Exception&) {
                    log::error("cannot recover a table from a damaged file",
                               {{"file", aside.string()}, {"what", table}});
                }
            }
            return fresh;
        }
    } catch (const SQLite::Exception& failure) {
        throw told(failure, file);
    }
}

}  // namespace

template <typename Work>
auto StateStore::Database::attempt(const Work& work) -> decltype(work()) {
    if (sqlite3_get_autocommit(database_.getHandle()) == 0) return work();  // at_once() tells
    try {
        return work();
    } catch (const SQLite::Exception& failure) {
        throw told(failure, file_);
    }
}

StateStore::Database::Database(const fs::path& file)
    : file_(file),
      database_(open_or_mend(file)),
      record_(database_, "SELECT text FROM record WHERE number = ?"),
      manifest_(database_, "SELECT bytes FROM manifest WHERE number = ?"),
      save_record_(database_, "INSERT OR REPLACE INTO record VALUES (?, ?)"),
      save_manifest_(database_, "INSERT OR REPLACE INTO manifest VALUES (?, ?)"),
      remove_record_(database_, "DELETE FROM record WHERE number = ?"),
      remove_manifest_(database_, "DELETE FROM manifest WHERE number = ?") {}

std::vector<TorrentNumber> StateStore::Database::numbers() {
    return attempt([&] {
        std::vector<TorrentNumber> numbers;
        SQLite::Statement all(database_, "SELECT number FROM record WHERE number > 0 ORDER BY number");
        while (all.executeStep()) numbers.push_back(all.getColumn(0).getInt64());
        return numbers;
    });
}

std::optional<std::string> StateStore::Database::read(SQLite::Statement& statement, TorrentNumber number) {
    return attempt([&]() -> std::optional<std::string> {
        statement.tryReset();  // what the last use of it failed with was told then
        statement.bind(1, number);
        if (!statement.executeStep()) return std::nullopt;
        std::string bytes = statement.getColumn(0).getString();
        statement.reset();  // an open reader would keep the log from being emptied
        return bytes;
    });
}

template <typename Work>
void StateStore::Database::with_room(const Work& work) {
    try {
        work();
    } catch (const SQLite::Exception& failure) {
        const int code = failure.getErrorCode() & kPrimaryCode;
        if (code != SQLITE_FULL && code != SQLITE_IOERR) throw;
        // The log may take the room: emptied, it is enough for another while.
        database_.tryExec("PRAGMA wal_checkpoint(TRUNCATE)");
        work();
    }
}

void StateStore::Database::write(SQLite::Statement& statement, TorrentNumber number,
                                 const std::string& bytes) {
    statement.tryReset();  // what the last use of it failed with was told then
    statement.bind(1, number);
    bind_value(statement, &statement == &save_record_, bytes);
    behind_ = true;
    try {
        statement.exec();
    } catch (const SQLite::Exception&) {
        statement.tryReset();  // or it would keep the log from being emptied
        throw;
    }
    statement.reset();
}

void StateStore::Database::remove(SQLite::Statement& statement, TorrentNumber number) {
    attempt([&] {
        statement.tryReset();  // what the last use of it failed with was told then
        statement.bind(1, number);
        if (statement.exec() > 0) behind_ = true;
        statement.reset();
    });
}

void StateStore::Database::remove_orphans() {
    attempt([&] {
        const int orphans =
            database_.exec("DELETE FROM manifest WHERE number NOT IN (SELECT number FROM record)");
        if (orphans > 0) log::info("removed orphaned manifests", {{"count", std::to_string(orphans)}});
    });
}

void StateStore::Database::flush() {
    if (!behind_) return;
    attempt([&] {
        // The log is one file: a commit that waits for the disk waits for all those before it.
        database_.exec("PRAGMA synchronous = FULL");
        try {
            database_.exec("UPDATE flush SET count = count + 1");
        } catch (const SQLite::Exception&) {
            database_.exec("PRAGMA synchronous = NORMAL");
            throw;
        }
        database_.exec("PRAGMA synchronous = NORMAL");
        behind_ = false;
    });
}

void StateStore::Database::at_once(const std::function<void()>& work) {
    attempt([&] {
        with_room([&] {
            SQLite::Transaction transaction(database_);
            work();
            transaction.commit();
        });
    });
}

}  // namespace shoal::daemon
