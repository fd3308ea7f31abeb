#include "tracker/channels/channel_table.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "tests/channel/channel_fixture.hpp"
#include "tests/tracker/channels/publications.hpp"
#include "tracker/channels/channel_log.hpp"

namespace shoal::tracker {
namespace {

using channel::SecretKey;
using channel::test::key;
using channel::test::kNow;
using channel::test::plain_root;
using testing::HasSubstr;
using Outcome = ChannelAnswer::Outcome;

TEST(ChannelTable, HandsOnWhatItWasGiven) {
    ChannelTable table;
    EXPECT_EQ(table.put_root(first_file()).outcome, Outcome::kTaken);
    EXPECT_EQ(table.put_root(first_file()).outcome, Outcome::kKnown);
    EXPECT_EQ(table.find(kName)->package, nullptr);
    EXPECT_EQ(table.publish(kName, publication(1), kNow).outcome, Outcome::kTaken);
    EXPECT_EQ(table.publish(kName, publication(1), kNow).outcome, Outcome::kKnown);
    const auto view = table.find(kName);
    EXPECT_EQ(*view->root, first_file());
    EXPECT_EQ(view->publication(), publication(1));
    EXPECT_EQ(view->sequence, 1);
    EXPECT_EQ(view->release.size, 1000);
    EXPECT_EQ(table.all().size(), 1u);
    EXPECT_FALSE(table.find("camera/other").has_value());
    EXPECT_EQ(table.publish("camera/other", publication(1), kNow).outcome, Outcome::kUnknown);
}

TEST(ChannelTable, OfTwoPublishersTheSecondIsTold) {
    ChannelTable table;
    table.put_root(first_file());
    table.publish(kName, publication(5), kNow);
    const ChannelAnswer same = table.publish(kName, publication(5, 2000), kNow);
    EXPECT_EQ(same.outcome, Outcome::kBehind);
    EXPECT_EQ(same.why, "a different head also has sequence 5");
    EXPECT_EQ(table.publish(kName, publication(4, 2000), kNow).outcome, Outcome::kBehind);
    EXPECT_EQ(table.find(kName)->publication(), publication(5));
    EXPECT_EQ(table.publish(kName, publication(6, 2000), kNow).outcome, Outcome::kTaken);
}

TEST(ChannelTable, BelievesOnlyTheRootsKeys) {
    ChannelTable table;
    table.put_root(first_file());
    const ChannelAnswer foreign = table.publish(kName, publication(1, 1000, key(3)), kNow);
    EXPECT_EQ(foreign.outcome, Outcome::kRefused);
    EXPECT_THAT(foreign.why, HasSubstr("is not authorized to sign heads"));
    EXPECT_THAT(table.publish(kName, publication(1), kNow + 1000).why, HasSubstr("expired"));
    EXPECT_EQ(table.publish(kName, "", kNow).outcome, Outcome::kRefused);
    EXPECT_EQ(table.publish(kName, publication(1) + "e", kNow).outcome, Outcome::kRefused);
    EXPECT_EQ(table.find(kName)->package, nullptr);
}

TEST(ChannelTable, AManifestIsThatOfItsRelease) {
    ChannelTable table;
    table.put_root(first_file());
    const channel::Release release = release_of(manifest_of(1000));
    EXPECT_THAT(table.publish(kName, publication_of(release, 1, 999), kNow).why,
                HasSubstr("info-hash does not match"));
    channel::Release larger = release;
    larger.size = 1001;
    EXPECT_THAT(table.publish(kName, publication_of(larger, 1, 1000), kNow).why,
                HasSubstr("size does not match"));
    // What is refused moves no ratchet.
    EXPECT_EQ(table.publish(kName, publication_of(release, 1, 1000), kNow).outcome, Outcome::kTaken);
}

TEST(ChannelTable, ARootIsReplacedByItsSuccessorOnly) {
    ChannelTable table;
    table.put_root(first_file());
    channel::Root other = plain_root();
    other.root_keys = {key(5).public_key()};
    EXPECT_EQ(table.put_root(file_of(other, {key(5)})).outcome, Outcome::kBehind);
    other.version = 2;
    EXPECT_EQ(table.put_root(file_of(other, {key(5)})).outcome, Outcome::kRefused);
    EXPECT_EQ(*table.find(kName)->root, first_file());
    EXPECT_EQ(table.put_root(file_of(other, {key(5), key(1)})).outcome, Outcome::kTaken);
    EXPECT_EQ(table.find(kName)->root_version, 2);
    EXPECT_EQ(table.put_root(first_file()).outcome, Outcome::kBehind);
    EXPECT_EQ(table.put_root("nonsense").outcome, Outcome::kMalformed);
}

TEST(ChannelTable, KeepsEarlierRootsForWhoMissedSome) {
    ChannelTable table;
    channel::Root root = plain_root();
    const std::int64_t newest = channel::kMostEarlierRoots + 2;
    std::vector<std::string> files;
    for (; root.version <= newest; ++root.version) {
        files.push_back(file_of(root, {key(1)}));
        ASSERT_EQ(table.put_root(files.back()).outcome, Outcome::kTaken);
    }
    Changes changes;
    table.take_changes(changes);
    ChannelTable again;
    again.restore(changes.channels.front());
    for (const ChannelTable* const one : {&table, &again}) {
        const auto view = one->find(kName);
        EXPECT_EQ(*view->root_of(newest), files.back());
        EXPECT_EQ(*view->root_of(newest - 1), files[files.size() - 2]);
        EXPECT_EQ(*view->root_of(2), files[1]);
        for (const std::int64_t absent : {std::int64_t{1}, std::int64_t{0}, INT64_MIN, newest + 1, INT64_MAX})
            EXPECT_EQ(view->root_of(absent), nullptr) << absent;
    }
    changes.channels.front().earlier.pop_back();
    EXPECT_THROW(again.restore(changes.channels.front()), Error);
}

TEST(ChannelTable, TakesARootThatIsMissingBeforeTheOldest) {
    std::vector<std::string> files;
    channel::Root root = plain_root();
    for (; root.version <= 4; ++root.version) files.push_back(file_of(root, {key(1)}));
    ChannelTable table;
    EXPECT_EQ(table.put_root(files[3]).outcome, Outcome::kTaken);
    EXPECT_EQ(table.put_root(files[0]).outcome, Outcome::kBehind) << "others are between";
    root.version = 3;
    root.root_keys = {key(5).public_key()};
    EXPECT_EQ(table.put_root(file_of(root, {key(5)})).outcome, Outcome::kBehind)
        << "its key has not signed the next";
    for (const std::size_t one : {2U, 1U, 0U}) EXPECT_EQ(table.put_root(files[one]).outcome, Outcome::kTaken);
    EXPECT_EQ(table.find(kName)->root_version, 4);
    for (std::size_t i = 0; i < files.size(); ++i)
        EXPECT_EQ(*table.find(kName)->root_of(static_cast<std::int64_t>(i) + 1), files[i]);
}

TEST(ChannelTable, ANewRootTakesAStolenKeysHeadAway) {
    ChannelTable table;
    channel::Root root = plain_root();
    root.head_keys.push_back(key(3).public_key());
    table.put_root(file_of(root, {key(1)}));
    table.publish(kName, publication(9223372036854775807, 2000), kNow);
    root.version = 2;
    root.head_keys = {key(3).public_key()};
    table.put_root(file_of(root, {key(1)}));
    EXPECT_EQ(table.find(kName)->package, nullptr);
    EXPECT_EQ(table.find(kName)->head, nullptr);
    EXPECT_EQ(table.publish(kName, publication(1, 1000, key(3)), kNow).outcome, Outcome::kTaken);
    root.version = 3;
    table.put_root(file_of(root, {key(1)}));
    EXPECT_NE(table.find(kName)->package, nullptr) << "what the new root allows as well stays";
}

TEST(ChannelTable, HoldsNoMoreThanItMay) {
    ChannelTable table(1);
    table.put_root(first_file());
    channel::Root other = plain_root();
    other.name = "camera/other";
    EXPECT_EQ(table.put_root(file_of(other, {key(1)})).outcome, Outcome::kRefused);
    EXPECT_TRUE(table.remove(kName));
    EXPECT_FALSE(table.remove(kName));
    EXPECT_EQ(table.put_root(file_of(other, {key(1)})).outcome, Outcome::kTaken);
}

TEST(ChannelTable, RemembersOverARestart) {
    ChannelTable table;
    table.put_root(first_file());
    table.publish(kName, publication(5), kNow);
    Changes changes;
    table.take_changes(changes);
    ASSERT_EQ(changes.channels.size(), 1u);
    ChannelTable again;
    again.restore(changes.channels.front());
    EXPECT_EQ(again.find(kName)->publication(), publication(5));
    EXPECT_EQ(again.publish(kName, publication(4, 2000), kNow).outcome, Outcome::kBehind);
    Changes none;
    again.take_changes(none);
    EXPECT_TRUE(none.empty()) << "what was restored is on the disk";
    ChannelRecord damaged = changes.channels.front();
    damaged.publication.pop_back();
    EXPECT_THROW(again.restore(damaged), Error);
}

TEST(ChannelTable, KeepsReleasesForWhoComesLater) {
    ChannelTable table;
    table.put_root(first_file());
    const auto publish = [&](std::int64_t number) {
        channel::Release release = release_of(manifest_of(1000 * number));
        release.number = number;
        if (number > 1) release.previous.emplace().fill(9);
        EXPECT_EQ(table.publish(kName, publication_of(release, number, 1000 * number), kNow).outcome,
                  Outcome::kTaken);
    };
    const auto numbers = [&](const ChannelTable& one) {
        std::vector<std::int64_t> all;
        const auto view = one.find(kName);
        for (const KeptRelease& release : view->releases) all.push_back(release.name.number);
        return all;
    };
    for (std::int64_t number = 1; number <= 4; ++number) publish(number);
    EXPECT_THAT(numbers(table), testing::ElementsAre(2, 3, 4)) << "as many as followers do";
    const channel::ReleaseName second = table.find(kName)->releases.front().name;
    channel::Head back{kName, 5, second.number, second.digest, kNow + 100};
    back.wave = channel::Wave{0, {}, table.find(kName)->releases.back().name};
    const std::string head = channel::write_head(channel::sign_head(back, key(2)));
    EXPECT_EQ(table.point(kName, head, kNow).outcome, Outcome::kTaken);
    EXPECT_EQ(table.point(kName, head, kNow).outcome, Outcome::kKnown);
    EXPECT_EQ(table.find(kName)->release.number, 2);
    EXPECT_THAT(numbers(table), testing::ElementsAre(3, 4, 2));
    back.sequence = 6;
    back.digest.fill(1);
    EXPECT_THAT(table.point(kName, channel::write_head(channel::sign_head(back, key(2))), kNow).why,
                HasSubstr("send it with its manifest"));
    EXPECT_EQ(table.point(kName, "junk", kNow).outcome, Outcome::kRefused);
    Changes changes;
    table.take_changes(changes);
    EXPECT_EQ(changes.releases.size(), 3u);
    EXPECT_EQ(changes.removed_releases.size(), 1u);
    ChannelTable again;
    again.restore(changes.channels.front());
    for (const ReleaseRecord& record : changes.releases) again.restore(record);
    EXPECT_EQ(numbers(again).size(), 3u);
    EXPECT_EQ(numbers(again).back(), 2) << "the current one, though it is the oldest";
    ChannelTable older;  // a database from before releases were kept
    older.restore(changes.channels.front());
    EXPECT_THAT(numbers(older), testing::ElementsAre(2));
}

TEST(ChannelTable, KeepsWhatARollbackLeadsTo) {
    ChannelTable table;
    table.put_root(first_file());
    std::optional<channel::ReleaseName> good;
    for (std::int64_t number = 1; number <= 4; ++number) {
        const std::string manifest = manifest_of(1000 * number);
        channel::Release release = release_of(manifest);
        release.number = number;
        if (good) release.previous = good->digest;
        const channel::SignedRelease made = channel::sign_release(release, key(2));
        channel::Head head = channel::test::head_of(made, number);
        // The second and the third one are tried, and given up.
        if (!good) good = made.name();
        if (number == 2 || number == 3) head.wave = channel::Wave{0, {}, *good};
        const channel::Publication published{channel::sign_head(head, key(2)), made, manifest};
        EXPECT_EQ(table.publish(kName, channel::write_publication(published), kNow).outcome, Outcome::kTaken);
    }
    const std::vector<KeptRelease> kept = table.find(kName)->releases;
    ASSERT_EQ(kept.size(), 3u);
    EXPECT_EQ(kept.front().name, *good);
    EXPECT_EQ(kept.back().name.number, 4);
}

TEST(ChannelTable, KeepsAReleaseForAHeadThatComesLater) {
    ChannelTable table;
    table.put_root(first_file());
    const auto package = [](std::int64_t number, std::int64_t size, const SecretKey& by = key(2)) {
        channel::Release release = release_of(manifest_of(size));
        release.number = number;
        if (number > 1) release.previous.emplace().fill(9);
        return channel::write_package(channel::sign_release(release, by), manifest_of(size));
    };
    const auto numbers = [&] {
        std::vector<std::int64_t> all;
        const auto view = table.find(kName);
        for (const KeptRelease& release : view->releases) all.push_back(release.name.number);
        return all;
    };
    EXPECT_EQ(table.offer(kName, package(1, 1000)).outcome, Outcome::kTaken);
    EXPECT_EQ(table.offer(kName, package(1, 1000)).outcome, Outcome::kKnown);
    EXPECT_EQ(table.offer(kName, package(1, 2000)).outcome, Outcome::kBehind) << "two builds at once";
    EXPECT_EQ(table.offer(kName, package(2, 2000, key(3))).outcome, Outcome::kRefused);
    EXPECT_EQ(table.offer("camera/other", package(1, 1000)).outcome, Outcome::kUnknown);
    EXPECT_EQ(table.find(kName)->package, nullptr);
    const auto published_at = [&] { return table.find(kName)->releases.front().published_at; };
    EXPECT_EQ(published_at(), 0) << "it waits";
    const channel::ReleaseName first = table.find(kName)->releases.front().name;
    const channel::Head head{kName, 1, first.number, first.digest, kNow + 100};
    EXPECT_EQ(table.point(kName, channel::write_head(channel::sign_head(head, key(2))), kNow).outcome,
              Outcome::kTaken);
    EXPECT_EQ(published_at(), kNow);
    for (std::int64_t number = 2; number <= 5; ++number)
        EXPECT_EQ(table.offer(kName, package(number, 1000 * number)).outcome, Outcome::kTaken);
    EXPECT_THAT(numbers(), testing::ElementsAre(4, 5, 1)) << "the current one stays, and last";
    EXPECT_EQ(table.find(kName)->release.number, 1);
    EXPECT_EQ(table.offer(kName, package(4, 4000), kNow).outcome, Outcome::kTaken)
        << "elsewhere it was named";
    EXPECT_EQ(published_at(), kNow);
}

TEST(ChannelTable, TellsOfNoWaveThatIsEverybody) {
    ChannelTable table;
    table.put_root(first_file());
    table.publish(kName, publication(1), kNow);
    const KeptRelease there = table.find(kName)->releases.front();
    channel::Head head{kName, 2, there.name.number, there.name.digest, kNow + 100};
    head.wave = channel::Wave{channel::kBuckets - 1, {}, there.name};
    table.point(kName, channel::write_head(channel::sign_head(head, key(2))), kNow);
    EXPECT_TRUE(table.find(kName)->wave.has_value());
    head.sequence = 3;
    head.wave->share = channel::kBuckets;
    table.point(kName, channel::write_head(channel::sign_head(head, key(2))), kNow);
    EXPECT_EQ(table.find(kName)->sequence, 3);
    EXPECT_FALSE(table.find(kName)->wave.has_value());
}

TEST(ChannelLog, ForgetsTheOldestEntries) {
    ChannelLog log;
    for (std::size_t entry = 0; entry <= ChannelLog::kMost; ++entry)
        log.add({"camera", 100, "10.0.0.1", std::to_string(entry)});
    EXPECT_EQ(log.of("camera").size(), 1000u);
    EXPECT_EQ(log.of("camera").front().what, "1");
}

TEST(ChannelTable, TellsEachChangeOnce) {
    ChannelTable table;
    table.put_root(first_file());
    table.publish(kName, publication(1), kNow);
    table.publish(kName, publication(1), kNow);
    Changes changes;
    table.take_changes(changes);
    EXPECT_EQ(changes.channels.size(), 1u);
    EXPECT_EQ(changes.channels.front().publication, publication(1));
    changes.clear();
    table.publish(kName, publication(1), kNow);
    table.take_changes(changes);
    EXPECT_TRUE(changes.empty());
    table.remove(kName);
    table.take_changes(changes);
    EXPECT_THAT(changes.removed_channels, testing::ElementsAre(kName));
}

}  // namespace
}  // namespace shoal::tracker
