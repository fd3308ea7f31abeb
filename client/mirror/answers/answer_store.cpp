#include "client/mirror/answers/answer_store.hpp"

#include <SQLiteCpp/SQLiteCpp.h>
#include <sqlite3.h>

#include <algorithm>
#include <utility>

#include "common/base/log.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::mirror {
namespace {

constexpr int kStoreVersion = 1;

std::int64_t used_bytes(SQLite::Database& database) {
    return database
        .execAndGet(
            "SELECT (page_count - freelist_count) * page_size "
            "FROM pragma_page_count, pragma_freelist_count, pragma_page_size")
        .getInt64();
}

StoredAnswer answer_of_row(const SQLite::Statement& row) {
    return {row.getColumn(0).getString(), row.getColumn(1).getInt64(), row.getColumn(2).getString()};
}

}  // namespace

AnswerStore::AnswerStore(std::filesystem::path file, std::int64_t max_bytes)
    : file_(std::move(file)), max_bytes_(max_bytes) {}

AnswerStore::~AnswerStore() = default;

void AnswerStore::open() {
    auto database =
        std::make_unique<SQLite::Database>(file_.string(), SQLite::OPEN_READWRITE | SQLite::OPEN_CREATE);
    // It lists what this host has pulled. SQLite gives its log the same mode.
    change_mode(file_, 0600);
    // Only one daemon uses a cache, and without shared memory a full disk cannot raise SIGBUS.
    database->exec("PRAGMA locking_mode = EXCLUSIVE");
    if (database->execAndGet("PRAGMA user_version").getInt() > kStoreVersion)
        throw SQLite::Exception("a newer version of shoal wrote it", SQLITE_NOTADB);
    database->exec(
        "PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;"
        "CREATE TABLE IF NOT EXISTS answers (serial INTEGER PRIMARY KEY, key TEXT NOT NULL UNIQUE,"
        " time INTEGER NOT NULL, shared INTEGER NOT NULL, bytes BLOB NOT NULL);"
        "PRAGMA user_version = " +
        std::to_string(kStoreVersion));
    serial_ = std::max(serial_, database->execAndGet("SELECT max(serial) FROM answers").getInt64());
    database_ = std::move(database);
}

void AnswerStore::discard() {
    database_.reset();
    std::error_code ignored;  // the next open() reports what remains wrong
    for (const char* suffix : {"-wal", ""}) std::filesystem::remove(file_.string() + suffix, ignored);
}

void AnswerStore::use(const std::function<void(SQLite::Database&)>& work) {
    const Lock lock(mutex_);
    for (int attempt = 0; attempt < 2; ++attempt) {
        try {
            if (!database_) open();
            return work(*database_);
        } catch (const SQLite::Exception& failure) {
            const bool unusable =
                failure.getErrorCode() == SQLITE_CORRUPT || failure.getErrorCode() == SQLITE_NOTADB;
            if (std::exchange(last_failure_, failure.what()) != failure.what())
                log::warning(unusable ? "discarding the mirror's stored answers"
                                      : "cannot use the mirror's stored answers",
                             {{"path", file_.string()}, {"why", failure.what()}});
            if (!unusable) return;
            discard();
        }
    }
}

void AnswerStore::put(const StoredAnswer& answer, bool shared) {
    use([&](SQLite::Database& database) {
        SQLite::Statement insert(database, "INSERT OR REPLACE INTO answers VALUES (?, ?, ?, ?, ?)");
        insert.bind(1, ++serial_);
        insert.bind(2, answer.key);
        insert.bind(3, answer.time);
        insert.bind(4, shared ? 1 : 0);
        insert.bindNoCopy(5, answer.bytes.data(), static_cast<int>(answer.bytes.size()));
        insert.exec();
        while (used_bytes(database) > max_bytes_)
            if (database.exec("DELETE FROM answers WHERE serial = (SELECT min(serial) FROM answers)") == 0)
                break;
    });
}

std::optional<StoredAnswer> AnswerStore::get(const std::string& key) {
    std::optional<StoredAnswer> answer;
    use([&](SQLite::Database& database) {
        SQLite::Statement row(database, "SELECT key, time, bytes FROM answers WHERE key = ?");
        row.bind(1, key);
        if (row.executeStep()) answer = answer_of_row(row);
    });
    return answer;
}

std::vector<StoredAnswer> AnswerStore::changes(std::int64_t& cursor) {
    constexpr std::size_t kMaxBatchBytes = 4 << 20;
    std::vector<StoredAnswer> answers;
    use([&](SQLite::Database& database) {
        SQLite::Statement row(database,
                              "SELECT key, time, bytes, serial FROM answers WHERE serial > ? AND shared "
                              "ORDER BY serial LIMIT 1000");
        row.bind(1, cursor);
        for (std::size_t bytes = 0; bytes < kMaxBatchBytes && row.executeStep();) {
            bytes += answers.emplace_back(answer_of_row(row)).bytes.size();
            cursor = row.getColumn(3).getInt64();
        }
    });
    return answers;
}

}  // namespace shoal::mirror
