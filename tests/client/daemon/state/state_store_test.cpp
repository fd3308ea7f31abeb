#include "client/daemon/state/state_store.hpp"

#include <SQLiteCpp/Database.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <random>
#include <utility>
#include <vector>

#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;
using testing::ElementsAre;
using testing::IsEmpty;

TorrentRecord record() {
    TorrentRecord record;
    record.number = 7;
    record.hash = std::string(40, 'c');
    record.name = "caf\xe9 \xe2\x82\xac";  // not UTF-8
    record.folder = "/srv/\xe2\x82\xac";
    record.started = false;
    record.hook_owed = true;
    record.restore({.foreign = true, .placed = {true, false}});
    record.uploaded = 1ull << 40;
    record.done_at = 1'700'000'000;
    record.settings.limited_up = true;
    record.settings.limit_up = 5000;
    record.settings.ratio_source = GoalSource::kOwn;
    record.settings.ratio_limit = 1.25;
    record.settings.priority = TorrentPriority::kHigh;
    record.settings.labels = {"a", "b"};
    record.trackers = {{"http://a/announce"}, {"http://b/announce"}};
    record.file_choices = {-2, 0, 1};
    record.have = {true, false, true, true, false, false, false, false, true};
    record.swarm_state = std::string("\0\xff x", 4);
    return record;
}

TEST(StateStore, BringsBackARecordAsItWas) {
    test::TemporaryFolder folder;
    {
        StateStore store(folder / "state");
        store.save(record());
        store.save_manifest(7, "manifest");
    }
    StateStore store(folder / "state");
    ASSERT_THAT(store.torrents(), ElementsAre(7));
    const auto loaded = store.load(7);
    ASSERT_TRUE(loaded);
    const TorrentRecord& back = *loaded;
    const TorrentRecord expected = record();
    EXPECT_EQ(write_record(back), write_record(expected));
    EXPECT_EQ(back.number, 7);
    EXPECT_EQ(back.name, expected.name);
    EXPECT_EQ(back.have, expected.have);
    EXPECT_EQ(back.swarm_state, expected.swarm_state);
    EXPECT_TRUE(back.is_unverified());
    EXPECT_TRUE(back.hook_owed);
    EXPECT_EQ(back.stored().placed, (std::vector<bool>{true, false}));
    EXPECT_EQ(back.file_choices, expected.file_choices);
    EXPECT_EQ(back.settings.ratio_limit, 1.25);
    EXPECT_EQ(back.settings.priority, TorrentPriority::kHigh);
    EXPECT_EQ(store.manifest(7), "manifest");
    EXPECT_EQ(store.manifest(8), std::nullopt);
    store.remove(7);
    store.remove(7);
    EXPECT_THAT(store.torrents(), IsEmpty());
    EXPECT_EQ(store.manifest(7), std::nullopt);
}

/// As `sqlite3 state.db` would.
void execute(const test::TemporaryFolder& folder, const std::string& statement) {
    SQLite::Database((folder / "state" / "state.db").string(), SQLite::OPEN_READWRITE).exec(statement);
}

TEST(StateStore, WritesWhatIsGatheredWithWhatIsSavedNext) {
    const test::TemporaryFolder folder;
    TorrentRecord one = record();
    one.number = 1;
    TorrentRecord two = record();
    two.number = 2;
    {
        StateStore store(folder.path());
        store.save_soon(one);
    }
    EXPECT_TRUE(StateStore(folder.path()).torrents().empty()) << "nobody saved anything";
    {
        StateStore store(folder.path());
        store.save_soon(one);
        store.save(two);
    }
    EXPECT_EQ(StateStore(folder.path()).torrents(), (std::vector<TorrentNumber>{1, 2}));
}

TEST(StateStore, WritesTheLastRecordThatIsGatheredOfATorrent) {
    const test::TemporaryFolder folder;
    StateStore store(folder.path());
    TorrentRecord changed = record();
    store.save(changed);
    changed.have = {};
    changed.swarm_state = {};
    changed.uploaded = 1;
    store.save_soon(changed, true);
    EXPECT_EQ(store.load(changed.number)->have, record().have) << "as it was saved";
    changed.have = {true, true};
    store.save_soon(changed);
    changed.have = {};
    changed.uploaded = 2;
    store.save_soon(changed, true);
    EXPECT_EQ(store.load(changed.number)->have, (std::vector<bool>{true, true})) << "as it was gathered";
    EXPECT_EQ(store.load(changed.number)->uploaded, 2u);
    store.save_soon(changed);
    store.remove(changed.number);
    store.flush();
    EXPECT_FALSE(store.load(changed.number)) << "a torrent that is removed does not come back";
}

TEST(StateStore, SetsADamagedRecordAsideWithItsManifest) {
    test::TemporaryFolder folder;
    StateStore store(folder / "state");
    const fs::path torrents = folder / "state" / "torrents";
    TorrentRecord other = record();
    other.number = 8;
    store.save(record());
    store.save(other);
    store.save_manifest(8, "manifest");
    execute(folder,
            "UPDATE record SET text = CAST(substr(CAST(text AS BLOB), 1, 200) AS TEXT) WHERE number = 8");
    EXPECT_THAT(store.torrents(), ElementsAre(7, 8));
    EXPECT_FALSE(store.load(8));
    EXPECT_TRUE(store.load(7));
    EXPECT_THAT(store.torrents(), ElementsAre(7));
    EXPECT_EQ(read_file(torrents / "8.json.damaged", 1 << 20), write_record(other).substr(0, 200));
    EXPECT_EQ(read_file(torrents / "8.torrent", 1 << 20), "manifest");
    store.save_manifest(7, "no manifest");
    store.set_manifest_aside(7, "it is none");
    EXPECT_EQ(read_file(torrents / "7.torrent.damaged", 1 << 20), "no manifest");
    EXPECT_FALSE(store.manifest(7));
}

TEST(StateStore, TakesInTheFilesOfOlderVersions) {
    test::TemporaryFolder folder;
    const fs::path state = folder / "state";
    const fs::path torrents = state / "torrents";
    fs::create_directories(torrents);
    const auto write = [](const fs::path& path, const std::string& text) {
        write_file_atomically(path, text, Overwrite::kYes);
    };
    SessionRecord session;
    session.next_number = 42;
    write(state / "session.json", write_record(session));
    const std::string whole = write_record(record());
    for (const char* name : {"12.json", "3.json"}) write(torrents / name, whole);
    write(torrents / "3.torrent", "manifest");
    write(torrents / "5.torrent", "of no record");
    write(torrents / "6.json", whole.substr(0, whole.size() / 2));
    write(torrents / "6.torrent", "of a damaged record");
    fs::create_directory(torrents / "7.json");
    ASSERT_EQ(::mkfifo((torrents / "8.json").c_str(), 0600), 0);
    fs::create_symlink("/nowhere", torrents / "9.json");
    for (const char* name : {"x.json", "-1.json", "0.json", "9223372036854775807.json"})
        write(torrents / name, "?");
    {
        StateStore store(state);
        EXPECT_THAT(store.torrents(), ElementsAre(3, 12));
        EXPECT_EQ(write_record(*store.load(3)), whole);
        EXPECT_EQ(store.manifest(3), "manifest");
        EXPECT_EQ(store.load_session().next_number, 42);
        for (const char* name :
             {"6.json.damaged", "6.torrent", "7.json.damaged", "8.json.damaged", "9.json.damaged"})
            EXPECT_TRUE(fs::exists(fs::symlink_status(torrents / name))) << name;
        for (const char* name : {"3.json", "3.torrent", "12.json", "5.torrent", "../session.json"})
            EXPECT_FALSE(fs::exists(torrents / name)) << name;
        store.remove(12);
    }
    // As after a kill before the files were deleted: what is in the store is newer.
    TorrentRecord old = record();
    old.name = "old";
    write(torrents / "3.json", write_record(old));
    StateStore again(state);
    EXPECT_THAT(again.torrents(), ElementsAre(3));
    EXPECT_EQ(again.load(3)->name, record().name);
}

TEST(StateStore, TakesInWhatAnOlderVersionDidInBetween) {
    test::TemporaryFolder folder;
    const fs::path state = folder / "state";
    StateStore(state).save(record());
    TorrentRecord other = record();
    other.hash = std::string(40, 'd');
    fs::create_directories(state / "torrents");
    write_file_atomically(state / "torrents" / "7.json", write_record(other), Overwrite::kYes);
    StateStore store(state);
    EXPECT_THAT(store.torrents(), ElementsAre(7, 8));
    EXPECT_EQ(store.load(7)->hash, record().hash);
    EXPECT_EQ(store.load(8)->hash, other.hash);
}

TEST(StateStore, KeepsWhatCanBeReadOfADamagedDatabase) {
    test::TemporaryFolder folder;
    const fs::path file = folder / "state" / "state.db";
    constexpr TorrentNumber kTorrents = 500;
    {
        StateStore store(folder / "state");
        for (TorrentNumber number = 1; number <= kTorrents; ++number) {
            TorrentRecord one = record();
            one.number = number;
            store.save(one);
        }
    }
    std::string bytes = read_file(file, 64 << 20);
    bytes.replace(bytes.size() / 2 / 4096 * 4096, 4096, std::string(4096, '\xff'));
    write_file_atomically(file, bytes, Overwrite::kYes);
    {
        StateStore store(folder / "state");
        EXPECT_GT(store.torrents().size(), kTorrents * 9 / 10);
        EXPECT_LT(store.torrents().size(), std::size_t{kTorrents});
        for (const TorrentNumber number : store.torrents()) EXPECT_TRUE(store.load(number));
    }
    write_file_atomically(file, std::string(100'000, '?'), Overwrite::kYes);
    StateStore store(folder / "state");
    EXPECT_THAT(store.torrents(), IsEmpty());
    store.save(record());
    store.flush();
    EXPECT_TRUE(fs::exists(folder / "state" / "state.db.damaged"));
}

TEST(StateStore, ReadsNoRecordWithAbsurdValues) {
    const std::string whole = write_record(record());
    const std::vector<std::pair<std::string, std::string>> changes{
        {R"("pieces": 9)", R"("pieces": 18446744073709551615)"},
        {R"("pieces": 9)", R"("pieces": 1e30)"},
        {R"("pieces": 9)", R"("pieces": -9)"},
        {R"("pieces": 9)", R"("pieces": 9.5)"},
        {R"("pieces": 9)", R"("pieces": 17)"},
        {R"("uploaded": 1099511627776)", R"("uploaded": 1e30)"},
        {R"("uploaded": 1099511627776)", R"("uploaded": 18446744073709551615)"},
        {R"("uploaded": 1099511627776)", R"("uploaded": -1)"},
        {R"("done_at": 1700000000)", R"("done_at": -9223372036854775808)"},
        {R"("done_at": 1700000000)", R"("done_at": true)"},
        {R"("ratio_source": 1)", R"("ratio_source": 7)"},
        {R"("ratio_limit": 1.25)", R"("ratio_limit": -1)"},
        {R"("ratio_limit": 1.25)", R"("ratio_limit": 1e999)"},
        {R"("idle_minutes": 0)", R"("idle_minutes": 99999999999)"},
        {R"("priority": 1)", R"("priority": 2)"},
        {R"("peer_limit": 0)", R"("peer_limit": -5)"},
        {R"("started": false)", R"("started": 1)"},
        {R"("hash": "cccc)", R"("hash": "../c)"},
        {R"("folder": "/srv)", R"("folder": "srv)"},
        {R"("settings": {)", R"("settings": [], "x": {)"},
        {R"(  -2,)", R"(  -200,)"},
    };
    for (const auto& [from, to] : changes) {
        std::string text = whole;
        const auto at = text.find(from);
        ASSERT_NE(at, std::string::npos) << from;
        text.replace(at, from.size(), to);
        EXPECT_THROW(read_record(text), Error) << to;
    }
}

TEST(StateStore, SurvivesRandomDamage) {
    const std::string whole = write_record(record());
    std::mt19937_64 random(5);
    for (int round = 0; round < 20'000; ++round) {
        std::string text = whole;
        for (int i = 0; i < 2; ++i) text[random() % text.size()] = "0123456789-+.e\"{}[],:x"[random() % 23];
        try {
            const TorrentRecord read = read_record(text);
            EXPECT_LE(read.have.size(), 8 * text.size());
        } catch (const Error&) {
            continue;  // the one kind of failure that its readers expect
        }
    }
}

TEST(StateStore, KeepsTheSessionsChangesAndTotals) {
    test::TemporaryFolder folder;
    StateStore store(folder / "state");
    EXPECT_EQ(store.load_session().next_number, 1);
    SessionRecord session;
    session.next_number = 42;
    session.boot = "a boot";
    session.alive_at = 1'700'000'000;
    session.changes.limit_up = 12'000;
    session.changes.start_added = false;
    session.totals.uploaded = 5;
    store.save(session);
    const SessionRecord back = store.load_session();
    EXPECT_EQ(back.next_number, 42);
    EXPECT_EQ(back.boot, "a boot");
    EXPECT_EQ(back.alive_at, 1'700'000'000);
    EXPECT_EQ(back.changes.limit_up, 12'000u);
    EXPECT_EQ(back.changes.start_added, false);
    EXPECT_EQ(back.changes.limit_down, std::nullopt);
    EXPECT_EQ(back.totals.uploaded, 5u);
    std::string absurd = write_record(session);
    absurd.replace(absurd.find("12000"), 5, "1e300");
    for (const std::string& text : {std::string("{"), absurd}) {
        execute(folder, "UPDATE record SET text = '" + text + "' WHERE number = 0");
        EXPECT_EQ(store.load_session().next_number, 1);
        EXPECT_TRUE(fs::remove(folder / "state" / "torrents" / "session.json.damaged"));
        store.save(session);
    }
}

TEST(StateStore, ForgetsAManifestWhoseRecordWasNeverWritten) {
    test::TemporaryFolder folder;
    StateStore store(folder / "state");
    TorrentRecord whole = record();
    whole.number = 1;
    store.save(whole);
    for (const TorrentNumber number : {1, 2}) store.save_manifest(number, "manifest");
    store.remove_orphans();
    EXPECT_TRUE(store.manifest(1));
    EXPECT_FALSE(store.manifest(2));
}

TEST(StateStore, KeepsWhatBelongsToAnUpdate) {
    TorrentRecord one = record();
    one.restore({.replaces = true});
    one.keep_old = one.removing = true;
    one.reuse = "/srv/older \xff";
    one.watched = "model.torrent";
    one.content_mark = 0xfedcba9876543210;
    const TorrentRecord back = read_record(write_record(one));
    EXPECT_TRUE(back.may_replace() && back.keep_old && back.removing);
    EXPECT_EQ(back.reuse, one.reuse);
    EXPECT_EQ(back.watched, one.watched);
    EXPECT_EQ(back.content_mark, one.content_mark);
    std::string absurd = write_record(one);
    absurd.replace(absurd.find("fedcba"), 1, "x");
    EXPECT_THROW(read_record(absurd), Error);
}

TEST(StateStore, BelongsToOneDaemon) {
    test::TemporaryFolder folder;
    const StateStore store(folder / "state");
    EXPECT_THROW(StateStore(folder / "state"), Error);
    EXPECT_THROW(StateStore("/dev/null/state"), Error);
}

TEST(StateStore, RefusesARecordOfANewerVersion) {
    std::string text = write_record(record());
    text.replace(text.find("\"version\": 1"), 12, "\"version\": 2");
    EXPECT_THROW(read_record(text), Error);
}

}  // namespace
}  // namespace shoal::daemon
