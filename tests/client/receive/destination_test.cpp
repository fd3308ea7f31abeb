#include "client/receive/destination.hpp"

#include <gmock/gmock.h>

#include <fstream>

#include "client/content/verified_note.hpp"
#include "client/receive/replacement/work_directory.hpp"
#include "client/receive/staging/delivery_note.hpp"
#include "client/receive/stored_destination.hpp"
#include "client/receive/update/directories.hpp"
#include "common/base/error.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

/// The content is the file a, of two pieces, and the file b, of one.
class DestinationTest : public testing::Test {
  protected:
    DestinationTest() {
        write(folder / "new/show/a", "12");
        write(folder / "new/show/b", "3");
        manifest::CreateOptions options;
        options.content = folder / "new/show";
        options.piece_size = kPieceSize;
        bytes = manifest::create_manifest(options, nullptr).bytes;
        parsed = manifest::parse_manifest(bytes, "show");
        record.folder = folder / "to";
        record.name = "show";
        record.hash = parsed.info_hash();
        destination.choose(false);
        destination.prepare(parsed);
    }

    /// Writes one piece for each letter.
    static void write(const fs::path& path, std::string_view letters) {
        fs::create_directories(path.parent_path());
        std::ofstream file(path);
        for (const char letter : letters) file << std::string(kPieceSize, letter);
    }
    std::vector<bool> reuse(const fs::path& older) {
        record.reuse = older;
        return destination.reuse_job(bytes, parsed)([](const auto&) { return true; }).held.pieces;
    }
    [[nodiscard]] fs::path staged(const char* file) const {
        return destination.staging_layout().content("show") / file;
    }

    static constexpr std::uint32_t kPieceSize = 16384;
    test::TemporaryFolder folder;
    std::string bytes;
    manifest::Manifest parsed;
    DestinationRecord record;
    Destination destination{record};
};

TEST_F(DestinationTest, ContinuesAnInterruptedCopyAndKeepsDownloadedPieces) {
    write(folder / "old/a", "x2");
    write(folder / "old/b", "3");
    write(staged("a"), "1");
    write(staged("extra"), "x");
    EXPECT_THAT(reuse(folder / "old"), testing::ElementsAre(true, true, true));
    EXPECT_FALSE(fs::exists(staged("extra")));
}

TEST_F(DestinationTest, NotesTheFilesThatAnUpdateLeavesInPlaceAsVerified) {
    write(folder / "to/show/a", "12");
    write(folder / "to/show/b", "x");
    const auto kept = stamp_of(folder / "to/show/a").value().inode;
    write(staged("a"), "12");
    write(staged("b"), "3");
    destination.allow_replacing();
    ASSERT_TRUE(destination.deliver(parsed, {.note_verified = true}));
    EXPECT_EQ(stamp_of(folder / "to/show/a").value().inode, kept);
    EXPECT_TRUE(is_noted_verified(parsed, destination.path()));
}

TEST_F(DestinationTest, DoesNotNoteAFileAsVerifiedThatIsWrittenToDuringTheRename) {
    write(staged("a"), "12");
    write(staged("b"), "3");
    last_write_time(staged("b"), last_write_time(staged("b")) - std::chrono::seconds(1));
    ASSERT_TRUE(destination.deliver(
        parsed, {.note_verified = true, .before_rename = [&] { write(staged("b"), "x"); }}));
    EXPECT_FALSE(is_noted_verified(parsed, destination.path()));
}

TEST_F(DestinationTest, ARepairKeepsWhatWasWrittenToAStandIn) {
    write(folder / "to/show/a", "x");
    write(staged("a"), "12");
    write(staged("b"), "3");
    destination.allow_repair();
    ASSERT_TRUE(destination.deliver(parsed, {}));
    const fs::path transit =
        (push_record_of({folder / "to", "show"}) += ".work") / "1.stand-ins.extra/transit";
    write(transit / "result", "r");
    // The file system may give it the inode number of the staged directory, which is deleted by now.
    const fs::path note_file = destination.staging().folder() / "delivery";
    DeliveryNote note = DeliveryNote::load(note_file).value_or(DeliveryNote());
    ASSERT_NE(std::exchange(note.inode, inode_of(transit)), 0u);
    note.save(note_file);

    // The process is killed here, and the next one has the stored record.
    destination.exchange_staging();
    DestinationRecord stored = record;
    stored.restore(record.stored());
    EXPECT_FALSE(stored.stored().replaces);
    Destination restarted(stored);
    EXPECT_TRUE(recover_delivery(restarted, parsed, [] {}));
    EXPECT_EQ(fs::file_size(folder / "to/show/a"), 2 * kPieceSize);
    EXPECT_EQ(fs::file_size(folder / "to/show.extra/a"), kPieceSize);
    EXPECT_EQ(fs::file_size(folder / "to/show.extra.2/result"), kPieceSize);
}

TEST_F(DestinationTest, KeepsTheDownloadOfASwitchThatWasKilledBeforeItsFirstRename) {
    write(destination.path() / "a", "x");
    write(staged("a"), "12");
    destination.allow_replacing();
    const fs::path delivery = (push_record_of({folder / "to", "show"}) += ".work") / "1.extra";
    destination.staging().deliver("show", {}, plan_update({"a"}, {}), [] {});
    fs::create_directories(delivery);
    fs::rename(destination.staging().content("show"), delivery / "transit");
    EXPECT_FALSE(destination.resume_delivery(parsed));
    EXPECT_EQ(fs::file_size(staged("a")), 2 * kPieceSize);
    EXPECT_EQ(fs::file_size(destination.path() / "a"), kPieceSize);
}

TEST_F(DestinationTest, NeverWritesThroughALinkInTheStagingDirectory) {
    write(folder / "mine", "1");
    write(folder / "other", "");
    fs::create_directories(staged(""));
    fs::create_hard_link(folder / "mine", staged("a"));
    fs::create_symlink(folder / "other", staged("b"));
    EXPECT_TRUE(all_set(reuse(folder / "new/show")));
    EXPECT_EQ(fs::file_size(folder / "mine"), kPieceSize);
    EXPECT_EQ(fs::file_size(folder / "other"), 0U);
}

TEST_F(DestinationTest, KeepsTheCopyOfAPrivateFilePrivate) {
    write(folder / "old/a", "1x");
    fs::permissions(folder / "old/a", fs::perms::owner_read);
    EXPECT_THAT(reuse(folder / "old"), testing::ElementsAre(true, false, false));
    EXPECT_EQ(fs::status(destination.staging().content("")).permissions(), fs::perms::owner_all);
}

TEST_F(DestinationTest, ReplacesOtherContentOnlyWithPermission) {
    reuse(folder / "new/show");
    write(destination.path() / "mine", "x");
    EXPECT_EQ(destination.find_obstacle(parsed), destination.path());
    EXPECT_THROW(destination.deliver(parsed, {}), Error);
    EXPECT_TRUE(fs::exists(destination.path() / "mine"));
    destination.allow_replacing();
    destination.deliver(parsed, {});
    destination.commit();
    EXPECT_EQ(destination.compare_tree(parsed, manifest::Match::kExact), "");
    EXPECT_FALSE(record.may_replace()) << "the permission is for one delivery";
}

TEST_F(DestinationTest, KeepsAFileThatAppearsDuringAReplacement) {
    write(destination.path() / "gone", "x");
    write(staged("a"), "12");
    write(staged("b"), "3");
    destination.allow_replacing();
    ASSERT_TRUE(
        destination.deliver(parsed, {.before_rename = [&] { write(destination.path() / "b", "yz"); }}));
    EXPECT_EQ(fs::file_size(destination.path() / "b"), kPieceSize);
    EXPECT_THAT(names_in(folder / "to/show.extra"), testing::ElementsAre("b"));
    EXPECT_EQ(fs::file_size(folder / "to/show.extra/b"), 2 * kPieceSize);
}

TEST_F(DestinationTest, ReplacesAFileByADirectoryAndKeepsItUnderTheNextFreeName) {
    write(destination.path(), "x");
    write(folder / "to/show.old", "yz");
    write(staged("a"), "12");
    write(staged("b"), "3");
    destination.allow_replacing();
    ASSERT_TRUE(destination.deliver(parsed, {.keep_old = true}));
    EXPECT_EQ(fs::file_size(folder / "to/show/a"), 2 * kPieceSize);
    EXPECT_EQ(fs::file_size(folder / "to/show.old"), 2 * kPieceSize);
    EXPECT_EQ(fs::file_size(folder / "to/show.old.2"), kPieceSize);
}

TEST_F(DestinationTest, ReplacesSelectedFilesOnlyWithPermissionAndLeavesTheOthers) {
    record.file_choices = {0, kUnwanted};
    write(destination.path() / "a", "x");
    write(destination.path() / "b", "xyz");
    write(staged("a"), "12");
    write(staged("b"), "3");
    EXPECT_THROW(destination.deliver(parsed, {}), Error);
    EXPECT_EQ(fs::file_size(destination.path() / "a"), kPieceSize);
    destination.allow_replacing();
    ASSERT_TRUE(destination.deliver(parsed, {.keep_old = true}));
    EXPECT_EQ(fs::file_size(destination.path() / "a"), 2 * kPieceSize);
    EXPECT_EQ(fs::file_size(destination.path() / "b"), 3 * kPieceSize);
    EXPECT_EQ(fs::file_size(destination.staging().session_folder() / "show/a"), 2 * kPieceSize);
    EXPECT_THAT(names_in(folder / "to/show.old"), testing::ElementsAre("a"));
}

TEST_F(DestinationTest, DeliversNoSelectedFileThroughALink) {
    record.file_choices = {0, kUnwanted};
    fs::create_directory(folder / "elsewhere");
    fs::create_directory_symlink(folder / "elsewhere", destination.path());
    write(staged("a"), "12");
    destination.allow_replacing();
    ASSERT_TRUE(destination.deliver(parsed, {}));
    EXPECT_TRUE(fs::is_empty(folder / "elsewhere"));
    EXPECT_TRUE(fs::is_symlink(folder / "to/show.extra"));
}

TEST_F(DestinationTest, AwaitsAndDeliversFilesThatAreSelectedLater) {
    record.file_choices = {0, kUnwanted};
    reuse(folder / "new/show");
    EXPECT_FALSE(record.awaits_files());
    destination.deliver(parsed, {});
    destination.commit();
    destination.exchange_staging()->remove();
    EXPECT_THAT(record.stored().placed, testing::ElementsAre(true, false));
    EXPECT_FALSE(record.awaits_files());

    record.file_choices = {0, 1};
    EXPECT_TRUE(record.awaits_files());
    destination.prepare(parsed);
    write(staged("b"), "3");
    destination.deliver(parsed, {});
    destination.commit();
    EXPECT_FALSE(record.is_partial());
    EXPECT_EQ(destination.compare_tree(parsed, manifest::Match::kExact), "");
}

TEST_F(DestinationTest, SavesARecoveredDeliveryBeforeItDeletesTheStagingDirectory) {
    reuse(folder / "new/show");
    destination.deliver(parsed, {});
    const fs::path staging = destination.exchange_staging()->folder();
    bool saved_in_time = false;
    Destination restarted(record);
    EXPECT_TRUE(recover_delivery(restarted, parsed,
                                 [&] { saved_in_time = record.is_owned() && fs::exists(staging); }));
    EXPECT_TRUE(saved_in_time);
    EXPECT_FALSE(fs::exists(staging));
}

}  // namespace
}  // namespace shoal::client
