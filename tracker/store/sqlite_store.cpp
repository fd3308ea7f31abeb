#include "tracker/store/sqlite_store.hpp"

#include <SQLiteCpp/Database.h>
#include <SQLiteCpp/Exception.h>
#include <SQLiteCpp/Statement.h>
#include <SQLiteCpp/Transaction.h>

#include <sqlite3.h>

#include <algorithm>
#include <concepts>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/error.hpp"
#include "tracker/store/store_file.hpp"

namespace shoal::tracker {

namespace fs = std::filesystem;

namespace {

// SQLite's integers are signed; the bits survive the way there and back.
std::uint64_t from_sql(const SQLite::Column& column) {
    return static_cast<std::uint64_t>(column.getInt64());
}

/// A parameter of the type BLOB; NULL without bytes.
struct Blob {
    std::optional<std::string_view> bytes;
};

template <std::size_t kSize>
Blob blob_of(const std::array<std::uint8_t, kSize>& bytes) {
    return {std::string_view(reinterpret_cast<const char*>(bytes.data()), kSize)};
}

void bind_value(SQLite::Statement& statement, int index, const Blob& blob) {
    if (!blob.bytes) return statement.bind(index);
    statement.bindNoCopy(index, blob.bytes->data(), static_cast<int>(blob.bytes->size()));
}

void bind_value(SQLite::Statement& statement, int index, const std::string& text) {
    statement.bindNoCopy(index, text);
}

void bind_value(SQLite::Statement& statement, int index, std::integral auto number) {
    statement.bind(index, static_cast<std::int64_t>(number));
}

void bind_value(SQLite::Statement& statement, int index, const std::optional<std::uint64_t>& number) {
    number ? bind_value(statement, index, *number) : statement.bind(index);
}

std::string text_at(SQLite::Statement& row, int column) {
    return row.getColumn(column).getString();
}

/// An address that is not known is NULL.
template <class Bytes>
void read_bytes(const SQLite::Column& column, Bytes& bytes) {
    if (column.isNull()) return;
    if (static_cast<std::size_t>(column.getBytes()) != bytes.size())
        throw SQLite::Exception(std::string(column.getName()) + " has an invalid length", SQLITE_CORRUPT);
    std::memcpy(bytes.data(), column.getBlob(), bytes.size());
}

std::string joined(const std::vector<InfoHash>& info_hashes) {
    std::string out;
    for (const InfoHash& one : info_hashes) out += one.view();
    return out;
}

std::vector<InfoHash> split(std::string_view joined) {
    std::vector<InfoHash> out;
    for (; joined.size() >= InfoHash::kSize; joined.remove_prefix(InfoHash::kSize))
        out.push_back(*InfoHash::from_bytes(joined.substr(0, InfoHash::kSize)));
    return out;
}

Error start_failure(const SQLite::Exception& failure, const fs::path& file) {
    const SqliteFailure explained = explain(failure, file);
    return {ExitCode::kFileSystem, file.native(), explained.why, explained.advice};
}

}  // namespace

SqliteStore::SqliteStore(const std::filesystem::path& file, FleetClaim claim) : claim_(std::move(claim)) {
    try {
        file_ = std::make_unique<StoreFile>(file);
        SQLite::Database& database = file_->database();
        if (database.tableExists("fleet"))
            fleet_mark_ = database.execAndGet("SELECT max(mark) FROM fleet").getString();
        SQLite::Transaction transaction(database);
        fleet_mark_ = write_fleet_mark();
        transaction.commit();
    } catch (const SQLite::Exception& failure) {
        throw start_failure(failure, file);
    } catch (const fs::filesystem_error& failure) {
        throw file_error(file.native(), failure.code().value());
    }
}

SqliteStore::~SqliteStore() = default;

bool SqliteStore::in_place() const {
    return file_->in_place();
}

void SqliteStore::at_start(const std::function<void()>& work) {
    try {
        work();
    } catch (const SQLite::Exception& failure) {
        throw start_failure(failure, file_->path());
    }
}

void SqliteStore::for_each_row(const char* sql, const std::function<void(SQLite::Statement&)>& visit) {
    at_start([&] {
        SQLite::Statement rows(file_->database(), sql);
        while (rows.executeStep()) visit(rows);
    });
}

template <class Record, class Values>
void SqliteStore::execute_each(const char* sql, const std::vector<Record>& records, const Values& values) {
    SQLite::Statement statement(file_->database(), sql);
    const auto execute = [&](const auto&... value) {
        int index = 0;
        (bind_value(statement, ++index, value), ...);
        statement.exec();
        statement.reset();
    };
    for (const Record& record : records) values(execute, record);
}

void SqliteStore::load(UnixSeconds now, UnixSeconds max_age,
                       const std::function<void(const SwarmRecord&)>& swarm,
                       const std::function<void(const PeerRecord&)>& peer) {
    const auto read_swarm = [&](SQLite::Statement& row) {
        SwarmRecord record;
        record.number = from_sql(row.getColumn(0));
        read_bytes(row.getColumn(1), record.info_hash.bytes);
        record.completed = row.getColumn(2).getUInt();
        record.created = row.getColumn(3).getUInt();
        record.last_active = row.getColumn(4).getUInt();
        record.registered = row.getColumn(5).getInt() != 0;
        record.name = row.getColumn(6).getString();
        record.size = from_sql(row.getColumn(7));
        record.hybrid = split(row.getColumn(8).getString());
        swarm(record);
    };
    const auto read_peer = [&](SQLite::Statement& row) {
        PeerRecord record;
        record.number = from_sql(row.getColumn(0));
        record.swarm = from_sql(row.getColumn(1));
        read_bytes(row.getColumn(2), record.contact.peer_id.bytes);
        record.key = row.getColumn(3).getUInt();
        read_bytes(row.getColumn(4), record.contact.ipv4);
        record.contact.port4 = static_cast<std::uint16_t>(row.getColumn(5).getInt());
        read_bytes(row.getColumn(6), record.contact.ipv6);
        record.contact.port6 = static_cast<std::uint16_t>(row.getColumn(7).getInt());
        record.left_known = !row.getColumn(8).isNull();
        record.left = from_sql(row.getColumn(8));
        record.uploaded = from_sql(row.getColumn(9));
        record.paused = row.getColumn(10).getInt() != 0;
        record.completed = row.getColumn(11).getInt() != 0;
        record.first_seen = row.getColumn(12).getUInt();
        record.last_seen = row.getColumn(13).getUInt();
        peer(record);
    };
    for_each_row(
        "SELECT number, info_hash, completed, created, last_active, registered, name, size, hybrid FROM "
        "swarm",
        read_swarm);
    at_start([&] {
        const UnixSeconds alive_at = file_->database().execAndGet("SELECT alive_at FROM tracker").getUInt();
        if (std::uint64_t{alive_at} + max_age < now) file_->database().exec("DELETE FROM peer");
    });
    for_each_row(
        "SELECT number, swarm, peer_id, key, ipv4, port4, ipv6, port6, bytes_left, uploaded, paused, "
        "completed, first_seen, last_seen FROM peer",
        read_peer);
}

void SqliteStore::load_channels(const std::function<void(const ChannelRecord&)>& channel,
                                const std::function<void(const ReleaseRecord&)>& release) {
    for_each_row(
        "SELECT name, root, publication, ratchet, earlier, highest_release, highest_sequence, change FROM "
        "channel",
        [&](SQLite::Statement& row) {
            channel({text_at(row, 0), text_at(row, 1), text_at(row, 2), text_at(row, 3), text_at(row, 4),
                     row.getColumn(5).getInt64(), row.getColumn(6).getInt64(), text_at(row, 7)});
        });
    for_each_row(
        "SELECT channel, digest, published_at, package FROM channel_release ORDER BY published_at = 0, "
        "published_at, rowid",
        [&](SQLite::Statement& row) {
            release({text_at(row, 0), text_at(row, 1), row.getColumn(2).getInt64(), text_at(row, 3)});
        });
}

void SqliteStore::load_reports(const std::function<void(const ReportRecord&)>& report) {
    for_each_row("SELECT kind, channel, id, json FROM report", [&](SQLite::Statement& row) {
        report({text_at(row, 0), text_at(row, 1), text_at(row, 2), text_at(row, 3)});
    });
}

void SqliteStore::load_events(std::size_t most, const std::function<void(const EventRecord&)>& event) {
    at_start([&] {
        SQLite::Statement old(
            file_->database(),
            "DELETE FROM channel_event WHERE number <= (SELECT number FROM channel_event AS later WHERE "
            "later.channel = channel_event.channel ORDER BY number DESC LIMIT 1 OFFSET ?)");
        old.bind(1, static_cast<std::int64_t>(most));
        old.exec();
    });
    for_each_row("SELECT channel, at, source, what FROM channel_event ORDER BY number",
                 [&](SQLite::Statement& row) {
                     event({text_at(row, 0), row.getColumn(1).getInt64(), text_at(row, 2), text_at(row, 3)});
                 });
}

void SqliteStore::apply(const Changes& changes, UnixSeconds now) {
    try {
        if (!file_->in_place()) file_->return_to_place(now);
        SQLite::Database& database = file_->database();
        SQLite::Transaction transaction(database, SQLite::TransactionBehavior::IMMEDIATE);
        std::string mark = write_fleet_mark();
        write_swarms(changes);
        write_peers(changes);
        write_channels(changes);
        SQLite::Statement alive(database, "UPDATE tracker SET alive_at = ?");
        alive.bind(1, now);
        alive.exec();
        transaction.commit();
        fleet_mark_ = std::move(mark);
    } catch (const SQLite::Exception& failure) {
        const SqliteFailure explained = explain(failure, file_->path());
        throw StoreFailure(explained.why + ": " + explained.advice);
    } catch (const Error& failure) {
        throw StoreFailure(failure.what());
    } catch (const fs::filesystem_error& failure) {
        throw StoreFailure(file_error(file_->path().native(), failure.code().value()).what());
    }
}

void SqliteStore::sync() {
    try {
        // With synchronous = NORMAL only a checkpoint forces the log to the disk.
        file_->database().exec("PRAGMA wal_checkpoint(PASSIVE)");
    } catch (const SQLite::Exception& failure) {
        throw StoreFailure(failure.what());
    }
}

std::string SqliteStore::write_fleet_mark() {
    std::string mark = claim_(fleet_mark_);
    if (mark == fleet_mark_) return mark;
    // The table is optional in every version of the schema.
    file_->database().exec("CREATE TABLE IF NOT EXISTS fleet (mark TEXT NOT NULL); DELETE FROM fleet");
    SQLite::Statement insert(file_->database(), "INSERT INTO fleet VALUES (?)");
    insert.bind(1, mark);
    insert.exec();
    return mark;
}

void SqliteStore::write_swarms(const Changes& changes) {
    execute_each("DELETE FROM swarm WHERE number = ?", changes.removed_swarms,
                 [](auto run, std::uint64_t number) { run(number); });
    execute_each("INSERT OR REPLACE INTO swarm VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)", changes.swarms,
                 [](auto run, const SwarmRecord& swarm) {
                     run(swarm.number, blob_of(swarm.info_hash.bytes), swarm.completed, swarm.created,
                         swarm.last_active, swarm.registered, swarm.name, swarm.size,
                         Blob{joined(swarm.hybrid)});
                 });
}

void SqliteStore::write_peers(const Changes& changes) {
    execute_each("DELETE FROM peer WHERE number = ?", changes.removed_peers,
                 [](auto run, const RemovedPeer& peer) { run(peer.number); });
    // A page of the file holds the peers of neighbouring numbers, which come from all shards: in the shards'
    // order each page of a herd would be written once a shard.
    std::vector<const PeerRecord*> in_order;
    in_order.reserve(changes.peers.size());
    for (const PeerRecord& record : changes.peers) in_order.push_back(&record);
    std::sort(in_order.begin(), in_order.end(),
              [](const PeerRecord* a, const PeerRecord* b) { return a->number < b->number; });
    execute_each("INSERT OR REPLACE INTO peer VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", in_order,
                 [](auto run, const PeerRecord* peer) {
                     const PeerContact& contact = peer->contact;
                     run(peer->number, peer->swarm, blob_of(contact.peer_id.bytes), peer->key,
                         contact.has_ipv4() ? blob_of(contact.ipv4) : Blob{}, contact.port4,
                         contact.has_ipv6() ? blob_of(contact.ipv6) : Blob{}, contact.port6,
                         peer->left_known ? std::optional(peer->left) : std::nullopt, peer->uploaded,
                         peer->paused, peer->completed, peer->first_seen, peer->last_seen);
                 });
}

void SqliteStore::write_channels(const Changes& changes) {
    for (const char* const sql :
         {"DELETE FROM channel WHERE name = ?", "DELETE FROM channel_release WHERE channel = ?",
          "DELETE FROM report WHERE channel = ?", "DELETE FROM channel_event WHERE channel = ?"})
        execute_each(sql, changes.removed_channels, [](auto run, const std::string& name) { run(name); });
    execute_each("INSERT OR REPLACE INTO channel VALUES (?, ?, ?, ?, ?, ?, ?, ?)", changes.channels,
                 [](auto run, const ChannelRecord& one) {
                     run(one.name, Blob{one.root}, Blob{one.publication}, Blob{one.ratchet},
                         Blob{one.earlier}, one.highest_release, one.highest_sequence, Blob{one.change});
                 });
    execute_each("DELETE FROM channel_release WHERE channel = ? AND digest = ?", changes.removed_releases,
                 [](auto run, const ReleaseRecord& one) { run(one.channel, Blob{one.digest}); });
    execute_each("INSERT OR REPLACE INTO channel_release VALUES (?, ?, ?, ?)", changes.releases,
                 [](auto run, const ReleaseRecord& one) {
                     run(one.channel, Blob{one.digest}, one.published_at, Blob{one.package});
                 });
    execute_each("DELETE FROM report WHERE kind = ? AND channel = ? AND id = ?", changes.removed_reports,
                 [](auto run, const ReportRecord& one) { run(one.kind, one.channel, one.id); });
    execute_each("INSERT OR REPLACE INTO report VALUES (?, ?, ?, ?)", changes.reports,
                 [](auto run, const ReportRecord& one) { run(one.kind, one.channel, one.id, one.json); });
    execute_each("INSERT INTO channel_event (channel, at, source, what) VALUES (?, ?, ?, ?)", changes.events,
                 [](auto run, const EventRecord& one) { run(one.channel, one.at, one.from, one.what); });
    execute_each(
        "DELETE FROM channel_event WHERE channel = ?1 AND number <= (SELECT number FROM channel_event "
        "WHERE channel = ?1 ORDER BY number DESC LIMIT 1 OFFSET ?2)",
        changes.events, [](auto run, const EventRecord& one) { run(one.channel, kMaxChannelEvents); });
}

}  // namespace shoal::tracker
