#include "manifest/each/create_each.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <map>

#include "common/posix/file_io.hpp"
#include "manifest/each/verify_each.hpp"
#include "manifest/find_manifests.hpp"
#include "manifest/manifest.hpp"
#include "tests/manifest/content_fixture.hpp"

namespace shoal::each {
namespace {

namespace fs = std::filesystem;
using manifest::test::noise;
using shoal::test::TemporaryFolder;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Pair;

constexpr std::size_t kMuch = 1u << 20;

class CreateEach : public ::testing::Test {
  protected:
    CreateEach() {
        options_.create.content = folder_ / "blobs";
        options_.create.trackers = {{"http://tracker/announce"}};
        options_.manifests = folder_ / "manifests";
        fs::create_directories(options_.create.content);
    }

    /// Old enough that its time tells of a change.
    void write(const std::string& name, const std::string& bytes, int minutes_ago = 10) {
        const fs::path path = options_.create.content / name;
        manifest::test::write(path, bytes);
        fs::last_write_time(path, fs::file_time_type::clock::now() - std::chrono::minutes(minutes_ago));
    }

    std::map<std::string, Outcome> run() {
        std::map<std::string, Outcome> outcomes;
        results_.clear();
        create_each(options_, {[&](const BlobResult& result) {
                                   outcomes[result.name] = result.outcome;
                                   results_[result.name] = result;
                               },
                               [&](const EachProgress&) { return go_on_; },
                               [&](const std::string& warning) { warnings_.push_back(warning); }});
        return outcomes;
    }

    [[nodiscard]] fs::path manifest_of(const std::string& name) const {
        return options_.manifests / (name + ".torrent");
    }
    [[nodiscard]] std::string bytes_of(const std::string& name) const {
        return read_file(manifest_of(name), manifest::kMaxManifestBytes);
    }

    TemporaryFolder folder_;
    EachOptions options_;
    std::map<std::string, BlobResult> results_;
    std::vector<std::string> warnings_;
    bool go_on_ = true;
};

TEST_F(CreateEach, GivesTheManifestsThatCreateGives) {
    write("small", noise(1000, 1));
    write("of one piece", noise(5 * kMuch, 2));
    write("of two", noise(5 * kMuch + 1, 3));
    write("folder/a", noise(70'000, 4));
    write("folder/b/c", noise(1, 5));
    for (const auto format : {manifest::Format::kV1, manifest::Format::kHybrid}) {
        options_.create.format = format;
        for (const auto& [name, outcome] : run()) {
            EXPECT_EQ(outcome, format == manifest::Format::kV1 ? Outcome::kCreated : Outcome::kReplaced)
                << name;
            manifest::CreateOptions one = options_.create;
            one.content /= name;
            const manifest::CreatedManifest alone = manifest::create_manifest(one, {});
            EXPECT_EQ(bytes_of(name), alone.bytes) << name;
            EXPECT_EQ(results_[name].info_hash_v1, alone.info_hash_v1);
            EXPECT_EQ(results_[name].size, alone.total_size);
        }
        EXPECT_EQ(results_.size(), 4u);
    }
}

TEST_F(CreateEach, HashesOnlyWhatChangedSinceTheLastRun) {
    write("same", "same");
    write("longer", "long");
    write("other inode", "1111");
    write("folder/one", "one");
    run();
    write("longer", "longer", 10);
    write("new", "new");
    write("moved here", "1111");
    fs::rename(options_.create.content / "moved here", options_.create.content / "other inode");
    write("folder/two", "two");
    EXPECT_THAT(run(), ElementsAre(Pair("folder", Outcome::kReplaced), Pair("longer", Outcome::kReplaced),
                                   Pair("new", Outcome::kCreated), Pair("other inode", Outcome::kUnchanged),
                                   Pair("same", Outcome::kUnchanged)));
    EXPECT_EQ(results_["same"].info_hash_v1, manifest::load_manifest(manifest_of("same")).info_hash_v1);
}

TEST_F(CreateEach, SeesThatAKeptLinkLeadsElsewhere) {
    options_.create.symlinks = manifest::Symlinks::kKeep;
    write("folder/one", "one");
    write("folder/two", "two");
    const fs::path link = options_.create.content / "folder" / "latest";
    fs::create_symlink("one", link);
    run();
    EXPECT_THAT(run(), ElementsAre(Pair("folder", Outcome::kUnchanged)));
    fs::remove(link);
    fs::create_symlink("two", link);
    EXPECT_THAT(run(), ElementsAre(Pair("folder", Outcome::kReplaced)));
    EXPECT_EQ(manifest::load_manifest(manifest_of("folder")).files.at(0).symlink, "two");
}

TEST_F(CreateEach, TakesAFolderWholeWhoseOwnNameIsIncluded) {
    write("model-a/weights", "weights");
    write("model-a/notes", "notes");
    write("model-b", "model");
    write("other/model-c", "model");
    write("other/notes", "notes");
    write("third/notes", "notes");
    options_.create.include = {"model-*"};
    EXPECT_THAT(run(), ElementsAre(Pair("model-a", Outcome::kCreated), Pair("model-b", Outcome::kCreated),
                                   Pair("other", Outcome::kCreated)));
    EXPECT_EQ(manifest::load_manifest(manifest_of("model-a")).files.size(), 2u);
    EXPECT_EQ(manifest::load_manifest(manifest_of("other")).files.size(), 1u);
    EXPECT_EQ(run()["model-a"], Outcome::kUnchanged);
}

TEST_F(CreateEach, LooksAgainAtWhatChangedAMomentAgo) {
    // The next change may come within the same step of the file system's clock.
    write("fresh", "old!", 0);
    const auto time = fs::last_write_time(options_.create.content / "fresh");
    run();
    manifest::test::write(options_.create.content / "fresh", "new!");
    fs::last_write_time(options_.create.content / "fresh", time);
    EXPECT_THAT(run(), ElementsAre(Pair("fresh", Outcome::kReplaced)));
}

TEST_F(CreateEach, OtherOptionsMakeOtherManifests) {
    write("a", "a");
    run();
    options_.create.trackers = {{"http://other/announce"}};
    EXPECT_THAT(run(), ElementsAre(Pair("a", Outcome::kReplaced)));
    EXPECT_EQ(manifest::load_manifest(manifest_of("a")).trackers, options_.create.trackers);
    fs::remove(manifest_of("a"));
    EXPECT_THAT(run(), ElementsAre(Pair("a", Outcome::kCreated)));
}

TEST_F(CreateEach, OneBadBlobIsItsOwnError) {
    write("empty", "");
    write("good", "good");
    write("bad\\name", "bytes");
    write("taken", "content");
    manifest::test::write(manifest_of("taken"), "somebody's");
    EXPECT_THAT(run(), ElementsAre(Pair("bad\\name", Outcome::kFailed), Pair("empty", Outcome::kFailed),
                                   Pair("good", Outcome::kCreated), Pair("taken", Outcome::kFailed)));
    EXPECT_THAT(results_["bad\\name"].error->what(), HasSubstr("the name contains '"));
    EXPECT_THAT(results_["empty"].error->what(), HasSubstr("nothing in it to share"));
    EXPECT_THAT(results_["taken"].error->what(), HasSubstr("exists"));
    EXPECT_EQ(bytes_of("taken"), "somebody's");
    options_.force = true;
    EXPECT_EQ(run()["taken"], Outcome::kReplaced);
}

TEST_F(CreateEach, KeepsManifestsWhoseContentIsGoneAndSaysSo) {
    write("stays", "stays");
    write("goes", "goes");
    run();
    fs::remove(options_.create.content / "goes");
    for (int i = 0; i < 2; ++i) {
        EXPECT_THAT(run(), ElementsAre(Pair("goes", Outcome::kGone), Pair("stays", Outcome::kUnchanged)));
        EXPECT_TRUE(fs::exists(manifest_of("goes")));
    }
}

TEST_F(CreateEach, TakesNoManifestsForContent) {
    write("a", "a");
    options_.manifests = options_.create.content / "manifests";
    run();
    EXPECT_THAT(run(), ElementsAre(Pair("a", Outcome::kUnchanged)));
    options_.manifests = options_.create.content;
    options_.create.exclude = {"manifests"};
    run();
    EXPECT_THAT(run(), ElementsAre(Pair("a", Outcome::kUnchanged)));
}

TEST_F(CreateEach, GoesOnWhereAnInterruptedRunStopped) {
    for (int i = 0; i < 700; ++i) write(std::to_string(i), std::to_string(i));
    options_.create.threads = 1;
    go_on_ = false;
    EXPECT_THROW(run(), Error);
    const std::size_t made = results_.size();
    for (const auto& [name, result] : results_) EXPECT_TRUE(fs::exists(result.manifest));
    go_on_ = true;
    std::size_t unchanged = 0;
    for (const auto& [name, outcome] : run()) unchanged += outcome == Outcome::kUnchanged ? 1 : 0;
    EXPECT_EQ(unchanged, made);
    EXPECT_EQ(results_.size(), 700u);
}

TEST_F(CreateEach, RefusesAFolderThatAnotherRunWritesTo) {
    write("a", "a");
    EachOptions second = options_;
    std::string why;
    create_each(options_, {[&](const BlobResult&) {
                               try {
                                   create_each(second, {});
                               } catch (const Error& error) {
                                   why = error.what();
                               }
                           },
                           [](const EachProgress&) { return true; },
                           {}});
    EXPECT_THAT(why, HasSubstr("another torrentgen"));
}

TEST_F(CreateEach, VerifyEachNamesTheManifestWhoseContentDiffers) {
    write("good", "good");
    write("changed", "before");
    write("gone", "gone");
    run();
    write("changed", "after!");
    fs::remove(options_.create.content / "gone");
    manifest::test::write(options_.manifests / "broken.torrent", "no manifest");
    std::map<std::string, bool> matches;
    std::map<std::string, ExitCode> errors;
    verify_each(manifest::find_manifests(options_.manifests), options_.create.content, 0,
                {[&](Verified& verified) {
                     const std::string name = fs::path(verified.path).stem();
                     if (verified.error) {
                         errors[name] = verified.error->code();
                     } else {
                         matches[name] = verified.report.matches();
                     }
                 },
                 [](std::uint64_t, std::uint64_t) { return true; }});
    EXPECT_THAT(matches, ElementsAre(Pair("changed", false), Pair("gone", false), Pair("good", true)));
    EXPECT_THAT(errors, ElementsAre(Pair("broken", ExitCode::kBadTorrent)));
}

TEST_F(CreateEach, LeavesNothingWaitingOfItsOwnOrOfAKilledRun) {
    const fs::path hidden = options_.manifests / ".torrentgen";
    manifest::test::write(hidden / "new-0/6400", "half a manifest");
    for (int number = 0; number < 100; ++number) write(std::to_string(number), "content");
    for (const auto& [name, outcome] : run()) EXPECT_EQ(outcome, Outcome::kCreated) << name;
    EXPECT_THAT(std::vector<fs::path>(fs::directory_iterator(hidden), {}), ElementsAre(hidden / "made"));
}

}  // namespace
}  // namespace shoal::each
