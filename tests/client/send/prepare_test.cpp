#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <random>
#include <stdexcept>
#include <thread>

#include "client/content/existing_content.hpp"
#include "client/send/hash_checkpoints.hpp"
#include "client/send/prepare.hpp"
#include "client/send/user_cache.hpp"
#include "manifest/draft.hpp"
#include "sources/local_source.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

/// A source of two files, and a cache directory beside it.
class Prepare : public testing::Test {
  protected:
    static constexpr std::uint64_t kFile = 3u << 20;

    Prepare() {
        ::setenv("XDG_CACHE_HOME", (folder / "cache").c_str(), 1);
        create.content = fs::canonical(folder.path()) / "source";
        create.piece_size = 1u << 20;
        fs::create_directory(create.content);
        write("a", kFile, 'a');
        write("b", kFile, 'b');
    }

    /// Returns once the file is old enough to be cached.
    void write(const std::string& name, std::uint64_t size, char byte) const {
        std::ofstream(create.content / name) << std::string(size, byte);
        fs::last_write_time(create.content / name, modified);
        for (bool racy = true; racy; std::this_thread::sleep_for(std::chrono::milliseconds(5))) {
            manifest::Walk walk = sources::LocalSource(create.content / name).list({}, {});
            SourceRecord("").validate_versions(walk);
            racy = walk.files.at(0).version.empty();
        }
    }

    /// Prepares the source as a new process would, and checks the result against one without cached hashes.
    [[nodiscard]] std::uint64_t bytes_hashed(const std::function<void()>& after_listing = [] {}) const {
        std::uint64_t bytes = 0;
        UserCache cache(create.content);
        const auto progress = [&](const manifest::CreateProgress& done) {
            bytes = done.bytes_total;
            return true;
        };
        const PrepareOptions options{create, [](const std::string&) {}, progress};
        const auto no_snapshot = [&](const manifest::Walk&) {
            after_listing();
            return nullptr;
        };
        const Prepared prepared =
            prepare_release(list_checked(options, cache.record()), options, cache.record(), no_snapshot);
        cache.save(0);
        manifest::HashCache empty;
        EXPECT_TRUE(prepared.seed.manifest ==
                    manifest::create_manifest(create, prepared.walk, {}, &empty).bytes);
        EXPECT_EQ(difference(prepared.seed.manifest, prepared.manifest, create.content,
                             manifest::Match::kBytes, {}),
                  "");
        return bytes;
    }

    test::TemporaryFolder folder;
    fs::file_time_type modified = fs::file_time_type::clock::now() - std::chrono::hours(1);
    manifest::CreateOptions create;
};

TEST_F(Prepare, ReadsOnlyTheFileThatChangedWithTheSameSizeAndTime) {
    EXPECT_EQ(bytes_hashed(), 2 * kFile);
    EXPECT_EQ(bytes_hashed(), 0u);
    write("a", kFile, 'c');
    EXPECT_EQ(bytes_hashed(), kFile);
    EXPECT_EQ(bytes_hashed([&] { write("b", kFile, 'd'); }), kFile);
    EXPECT_EQ(fs::status(folder / "cache/shoal/hashes").permissions(), fs::perms::owner_all);
}

TEST_F(Prepare, KeepsACachedIndexComplete) {
    EXPECT_EQ(bytes_hashed(), 2 * kFile);
    create.chunk_index = true;
    EXPECT_EQ(bytes_hashed(), 2 * kFile);
    create.chunk_index = false;
    write("a", kFile + 1, 'c');
    EXPECT_EQ(bytes_hashed(), kFile + 1);
    create.chunk_index = true;
    EXPECT_EQ(bytes_hashed(), 0u);
}

TEST_F(Prepare, HashesPaddedPiecesAcrossTheSectionsOfTheIndex) {
    create.chunk_index = true;
    write("a", kFile + 1, 'c');
    fs::resize_file(create.content / "b", 21 * kFile + 5);
    EXPECT_EQ(bytes_hashed(), 22 * kFile + 6);
}

TEST_F(Prepare, UsesNoHashesOfAnotherPieceSizeOrOfAnOpenFile) {
    EXPECT_EQ(bytes_hashed(), 2 * kFile);
    create.piece_size = 1u << 19;
    EXPECT_EQ(bytes_hashed(), 2 * kFile);
    const std::ofstream writer(create.content / "a", std::ios::app);
    EXPECT_THROW(static_cast<void>(bytes_hashed()), Error);
    create.allow_open = {"a"};
    EXPECT_EQ(bytes_hashed(), kFile);
}

TEST_F(Prepare, ShareCachesTheManifestThatHasNoPadding) {
    write("a", kFile + 1, 'a');
    const auto bytes_shared = [this] {
        std::uint64_t bytes = 0;
        UserCache cache(create.content, ".share");
        const auto progress = [&](const manifest::CreateProgress& done) {
            return (bytes = done.bytes_total) > 0;
        };
        const Prepared prepared =
            prepare_share({create, [](const std::string&) {}, progress}, cache.record());
        cache.save(0);
        EXPECT_TRUE(prepared.seed.manifest == manifest::create_manifest(create, {}).bytes);
        return bytes;
    };
    EXPECT_EQ(bytes_shared(), 2 * kFile + 1);
    EXPECT_GT(bytes_hashed(), 0u);
    EXPECT_EQ(bytes_shared(), 0u);
    write("b", kFile, 'c');
    EXPECT_EQ(bytes_shared(), 2 * kFile + 1);
}

/// The checkpoint of a release has a part of each file's hashes and chunks.
class Checkpoint : public Prepare {
  protected:
    Checkpoint() {
        create.chunk_index = true;
        for (std::mt19937 random(1); const char* name : {"a", "b"}) {
            std::string bytes(kFile + 5, 0);
            std::ranges::generate(bytes, [&] { return static_cast<char>(random()); });
            std::ofstream(create.content / name) << bytes;
        }
        write("c", kFile, 'c');
        walk = sources::LocalSource(create.content).list({}, {});
        whole = manifest::create_manifest(create, walk, {}, &cache).bytes;
        groups = cache.unfinished->groups();
        for (auto& [key, group] : groups) {
            std::ranges::copy(manifest::kPlaceholderHash, group.pieces.back().begin());
            group.index.chunks.resize(group.index.chunks.size() / 2);
        }
    }

    /// Returns the manifest of a new process that finds the checkpoint.
    std::string resume(const std::function<void(manifest::HashCache&)>& before = [](auto&) {}) {
        cache.unfinished->replace(groups);
        HashCheckpoints::store(SourceRecord(folder / "record").checkpoint_file(), *cache.unfinished);
        SourceRecord record(folder / "record");
        before(record.hashes());
        return manifest::create_manifest(create, walk, {}, &record.hashes()).bytes;
    }

    manifest::Walk walk;
    manifest::HashCache cache;
    manifest::UnfinishedHashes::Groups groups;
    std::string whole;
};

TEST_F(Checkpoint, GivesTheSameManifest) {
    EXPECT_EQ(groups.size(), 3u);
    EXPECT_TRUE(resume() == whole);
    groups.erase(groups.begin());
    EXPECT_TRUE(resume() == whole);
}

TEST_F(Checkpoint, IsCompletedIfItHasAllChunksButNotAllPieces) {
    for (auto& [key, group] : groups) group.index.chunks = cache.groups.at(key).chunks;
    EXPECT_TRUE(resume() == whole);
}

TEST_F(Checkpoint, SparesTheBytesThatItDescribes) {
    std::fstream(create.content / "a", std::ios::in | std::ios::out) << "a change that the walk has not seen";
    for (manifest::WalkedFile& file : walk.files) {
        file.modified = stamp_of(file.on_disk).value_or(FileStamp()).modified_ns;
    }
    EXPECT_TRUE(resume() == whole);
}

TEST_F(Checkpoint, ForgetsTheBytesThatAreDownloadedAgain) {
    for (auto& [key, group] : groups) group.pieces.at(1) = {};
    EXPECT_FALSE(resume() == whole);
    EXPECT_TRUE(resume([this](const manifest::HashCache& hashes) {
                    manifest::limit_unfinished(create, walk, hashes,
                                               [](const auto&) { return (2u << 20) - 1; });
                }) == whole);
}

TEST_F(Prepare, ContinuesAfterAFailureAndThenDeletesTheCheckpoint) {
    UserCache cache(create.content);
    const auto interrupt = [](const manifest::CreateProgress& done) {
        if (done.bytes_done == done.bytes_total) throw std::runtime_error("interrupted");
        return true;
    };
    const PrepareOptions options{create, [](const std::string&) {}, interrupt};
    EXPECT_THROW(prepare_release(list_checked(options, cache.record()), options, cache.record(),
                                 [](const auto&) { return nullptr; }),
                 std::runtime_error);
    EXPECT_EQ(load_checkpoint(cache.record().checkpoint_file()).size(), 2u);
    write("a", kFile, 'c');
    EXPECT_EQ(bytes_hashed(), 2 * kFile);
    EXPECT_FALSE(fs::exists(cache.record().checkpoint_file()));
}

TEST_F(Prepare, CachesNoFileWhoseCtimeHasNotPassed) {
    manifest::Walk walk = sources::LocalSource(create.content).list({}, {});
    walk.files.at(0).changed += std::chrono::nanoseconds(std::chrono::hours(1)).count();
    SourceRecord("").validate_versions(walk);
    EXPECT_EQ(walk.files.at(0).version, "");
    EXPECT_NE(walk.files.at(1).version, "");
}

TEST_F(Prepare, WorksWithoutACacheThatIsUnusableOrInTheSource) {
    for (const fs::path& cache : {fs::path("/dev/null"), create.content / "cache"}) {
        ::setenv("XDG_CACHE_HOME", cache.c_str(), 1);
        for (int run = 0; run < 2; ++run) EXPECT_EQ(bytes_hashed(), 2 * kFile);
    }
    EXPECT_FALSE(fs::exists(create.content / "cache"));
}

}  // namespace
}  // namespace shoal::client
