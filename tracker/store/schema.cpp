#include "tracker/store/schema.hpp"

#include <SQLiteCpp/Database.h>
#include <SQLiteCpp/Statement.h>
#include <SQLiteCpp/Transaction.h>
#include <fmt/format.h>

#include <array>
#include <set>
#include <string>

#include "common/base/error.hpp"

namespace shoal::tracker {
namespace {

// Step i leads from version i to i + 1. A step that was released is never edited: add another one.
constexpr std::array<const char*, 11> kMigrations{
    R"(
CREATE TABLE tracker (
    id INTEGER PRIMARY KEY CHECK (id = 1),
    alive_at INTEGER NOT NULL              -- Unix seconds; the tracker was running then
);
INSERT INTO tracker VALUES (1, 0);
CREATE TABLE swarm (
    number INTEGER PRIMARY KEY,
    info_hash BLOB NOT NULL UNIQUE,
    completed INTEGER NOT NULL,
    created INTEGER NOT NULL,
    last_active INTEGER NOT NULL
);
CREATE TABLE peer (
    number INTEGER PRIMARY KEY,            -- of a place in memory: used again, so the table stays dense
    swarm INTEGER NOT NULL,
    peer_id BLOB NOT NULL,
    key INTEGER NOT NULL,
    ipv4 BLOB, port4 INTEGER NOT NULL,     -- network order; port 0: not over this family
    ipv6 BLOB, port6 INTEGER NOT NULL,
    bytes_left INTEGER,                    -- NULL: the peer does not say
    uploaded INTEGER NOT NULL,
    paused INTEGER NOT NULL,
    completed INTEGER NOT NULL,
    first_seen INTEGER NOT NULL,
    last_seen INTEGER NOT NULL
);
)",
    R"(
ALTER TABLE swarm ADD COLUMN registered INTEGER NOT NULL DEFAULT 0;
ALTER TABLE swarm ADD COLUMN name TEXT NOT NULL DEFAULT '';
ALTER TABLE swarm ADD COLUMN size INTEGER NOT NULL DEFAULT 0;
)",
    R"(
CREATE TABLE channel (
    name TEXT PRIMARY KEY,
    root BLOB NOT NULL,                    -- a .channel file
    publication BLOB NOT NULL,             -- empty: nothing was published
    ratchet BLOB NOT NULL
);
)",
    R"(
ALTER TABLE swarm ADD COLUMN hybrid BLOB NOT NULL DEFAULT x'';  -- both info-hashes of a hybrid torrent
)",
    R"(
CREATE TABLE channel_release (
    channel TEXT NOT NULL,
    digest BLOB NOT NULL,
    published_at INTEGER NOT NULL,
    package BLOB NOT NULL,                 -- the release, its signature and its manifest
    PRIMARY KEY (channel, digest)
);
CREATE TABLE channel_host (
    channel TEXT NOT NULL,
    host TEXT NOT NULL,
    name TEXT NOT NULL,
    labels TEXT NOT NULL,
    state TEXT NOT NULL,
    why TEXT NOT NULL,
    current INTEGER NOT NULL,
    newest INTEGER NOT NULL,
    sequence INTEGER NOT NULL,
    since INTEGER NOT NULL,
    seen_at INTEGER NOT NULL,              -- when it last said something new
    PRIMARY KEY (channel, host)
);
CREATE TABLE channel_event (
    number INTEGER PRIMARY KEY,
    channel TEXT NOT NULL,
    at INTEGER NOT NULL,
    source TEXT NOT NULL,
    what TEXT NOT NULL
);
CREATE INDEX channel_events ON channel_event (channel, number);
)",
    R"(
ALTER TABLE channel ADD COLUMN earlier BLOB NOT NULL DEFAULT x'';  -- the .channel files before the root
)",
    R"(
ALTER TABLE channel_host ADD COLUMN place TEXT NOT NULL DEFAULT '';
)",
    R"(
ALTER TABLE channel_host ADD COLUMN report_interval INTEGER NOT NULL DEFAULT 0;  -- seconds; 0: not reported
ALTER TABLE channel_host ADD COLUMN permille INTEGER NOT NULL DEFAULT 0;
ALTER TABLE channel_host ADD COLUMN rate INTEGER NOT NULL DEFAULT 0;
)",
    R"(
ALTER TABLE channel ADD COLUMN highest_release INTEGER NOT NULL DEFAULT 0;  -- also of keys that were replaced
ALTER TABLE channel ADD COLUMN highest_sequence INTEGER NOT NULL DEFAULT 0;
ALTER TABLE channel_host ADD COLUMN digest TEXT NOT NULL DEFAULT '';  -- of the release `newest`
ALTER TABLE channel_host ADD COLUMN checked_at INTEGER NOT NULL DEFAULT 0;
)",
    R"(
ALTER TABLE channel ADD COLUMN change BLOB NOT NULL DEFAULT x'';  -- the signed record of its last change
)",
    R"(
CREATE TABLE report (
    kind TEXT NOT NULL,
    channel TEXT NOT NULL,
    id TEXT NOT NULL,
    json TEXT NOT NULL,
    PRIMARY KEY (channel, kind, id)
);
-- json_patch() leaves out what is NULL.
INSERT INTO report SELECT 'follower', channel, host, json_patch('{}', json_object(
    'host', host, 'name', name, 'place', place,
    'labels', json(iif(labels = '', '[]', '["' || replace(labels, ',', '","') || '"]')),
    'state', iif(state = 'replaced', 'waiting', state), 'hidden', json(iif(state = 'replaced', 'true', 'false')),
    'why', why, 'current', current, 'newest', newest, 'digest', digest, 'sequence', sequence,
    'percent', iif(state = 'fetching' AND report_interval > 0, permille / 10.0, NULL),
    'bytes_per_second', iif(state = 'fetching' AND report_interval > 0, rate, NULL),
    'interval', nullif(report_interval, 0), 'since', since, 'seen_at', seen_at, 'checked_at', checked_at))
FROM channel_host WHERE host != 'publish --watch';
INSERT INTO report SELECT 'watcher', channel, '', json_object(
    'name', name, 'problem', why, 'source', digest, 'stopped', json(iif(labels = 'stopped', 'true', 'false')),
    'interval', max(report_interval, 1), 'seen_at', seen_at)
FROM channel_host WHERE host = 'publish --watch';
DROP TABLE channel_host;
)"};

}  // namespace

void refuse_other_programs(SQLite::Database& database, const std::filesystem::path& file) {
    std::set<std::string> tables;
    SQLite::Statement names(database, "SELECT name FROM sqlite_master WHERE type = 'table'");
    while (names.executeStep()) tables.insert(names.getColumn(0).getString());
    const bool ours = tables.contains("tracker") && tables.contains("swarm") && tables.contains("peer");
    const bool unused = tables.empty() && database.execAndGet("PRAGMA user_version").getInt() == 0 &&
                        database.execAndGet("PRAGMA application_id").getInt() == 0;
    if (ours || unused) return;
    throw Error(ExitCode::kFileSystem, file.native(),
                tables.empty() ? std::string("the database belongs to another program")
                               : fmt::format("the database belongs to another program (it has a table '{}')",
                                             *tables.begin()),
                "choose another file with --db");
}

void migrate(SQLite::Database& database) {
    const int version = database.execAndGet("PRAGMA user_version").getInt();
    constexpr int kNewest = static_cast<int>(kMigrations.size());
    if (version == kNewest) return;
    if (version > kNewest || version < 0) {
        throw Error(ExitCode::kFileSystem, database.getFilename(),
                    fmt::format("the database has schema version {}, but this program supports only up to {}",
                                version, kNewest),
                    "upgrade shoal-tracker, or choose another file with --db");
    }
    SQLite::Transaction transaction(database);
    for (int step = version; step < kNewest; ++step)
        database.exec(kMigrations.at(static_cast<std::size_t>(step)));
    database.exec(fmt::format("PRAGMA user_version = {}", kNewest));
    transaction.commit();
}

}  // namespace shoal::tracker
