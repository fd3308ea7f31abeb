#include "client/receive/reuse/chunk_reuse.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <random>

#include "client/content/existing_content.hpp"
#include "client/receive/reuse/reuse.hpp"
#include "common/posix/file_io.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kBlock = 16384;
constexpr std::size_t kMost = 100 << 20;

std::string random_text(std::size_t size, unsigned seed) {
    std::mt19937 random(seed);
    std::string text(size, '\0');
    std::generate(text.begin(), text.end(), [&] { return static_cast<char>(random()); });
    return text;
}

using Files = std::map<std::string, std::string>;

class ChunkReuse : public testing::TestWithParam<manifest::Format> {
  protected:
    void write(const std::string& root, const Files& files) {
        std::ofstream(make_folder(root) / "0") << "one more";  // v2 has no folder with one file
        for (const auto& [name, text] : files) {
            const fs::path path = folder_ / root / name;
            fs::create_directories(path.parent_path());
            std::ofstream(path, std::ios::binary) << text;
        }
    }
    fs::path make_folder(const std::string& root) {
        fs::create_directories(folder_ / root);
        return folder_ / root;
    }

    /// What a download of `after` starts with where `before` is there. Each block that is said to be there is
    /// compared with what it is to be.
    void download(const Files& before, const Files& after) {
        write("old", before);
        write("new", after);
        make("new");
        take_over();
    }

    void make(const std::string& root) {
        manifest::CreateOptions options;
        options.content = folder_ / root;
        options.name = "new";
        options.format = GetParam();
        options.piece_size = 256 << 10;
        options.chunk_index = true;
        manifest_ = manifest::create_manifest(options, nullptr).bytes;
        facts_ = manifest::parse_manifest(manifest_, "new");
    }

    void take_over() {
        const auto go_on = [](const manifest::CreateProgress&) { return true; };
        OlderVersion older;
        older.path = folder_ / "old";
        held_ = reuse_older_version(manifest_, facts_, older, folder_ / "to", go_on).held;
        ASSERT_EQ(held_.pieces, good_pieces(manifest_, facts_, folder_ / "to", go_on));
    }

    /// All bytes of the torrent, as they are below this folder.
    std::string torrent(const std::string& root) {
        std::string all;
        for (const manifest::FileEntry& file : facts_.files) {
            if (GetParam() == manifest::Format::kV2)
                all.resize((all.size() + facts_.piece_size - 1) / facts_.piece_size * facts_.piece_size);
            std::string text;
            if (const fs::path path = folder_ / root / file.path; !file.pad && fs::exists(path))
                text = read_file(path.string(), kMost);
            text.resize(file.size);
            all += text;
        }
        return all;
    }

    /// Bytes of blocks that must still come.
    std::size_t missing() {
        const std::string is = torrent("to");
        const std::string wanted = torrent("new");
        std::size_t bytes = 0;
        for (std::size_t at = 0; at < wanted.size(); at += kBlock) {
            const auto piece = static_cast<std::uint32_t>(at / facts_.piece_size);
            const std::size_t block = at % facts_.piece_size / kBlock;
            const auto blocks = held_.blocks.find(piece);
            const bool there =
                held_.pieces.at(piece) ||
                (blocks != held_.blocks.end() && block < blocks->second.size() && blocks->second[block]);
            EXPECT_TRUE(!there || is.compare(at, kBlock, wanted, at, kBlock) == 0) << at;
            if (!there) bytes += std::min(kBlock, wanted.size() - at);
        }
        return bytes;
    }

    test::TemporaryFolder folder_;
    std::string manifest_;
    manifest::Manifest facts_;
    HeldContent held_;
};

TEST_P(ChunkReuse, FindsWhatAByteInFrontHasMoved) {
    const std::string text = random_text(4 << 20, 1);
    download({{"a", text}}, {{"a", "!" + text}});
    EXPECT_LE(missing(), 300'000U) << "a chunk, and the rest of its last block";
    EXPECT_GT(missing(), 0U);
}

TEST_P(ChunkReuse, FindsAFileOfAnotherName) {
    const std::string text = random_text(3'000'001, 2);
    download({{"a/b", text}, {"c", "small"}}, {{"c", "small"}, {"z", text}});
    EXPECT_EQ(missing(), 0U);
}

TEST_P(ChunkReuse, KeepsSmallFilesBesideOneThatWasChanged) {
    Files before;
    for (int number = 10; number < 60; ++number)
        before[std::to_string(number)] = random_text(30'000, static_cast<unsigned>(number));
    Files after = before;
    after["30"] = random_text(31'000, 3);
    download(before, after);
    EXPECT_LE(missing(), 500'000U) << "of 1.5 MB";
}

TEST_P(ChunkReuse, HasNothingOfOtherContent) {
    download({{"a", random_text(1 << 20, 4)}}, {{"a", random_text(1 << 20, 5)}});
    EXPECT_TRUE(held_.blocks.empty());
    EXPECT_GE(missing(), 1U << 20);
}

TEST_P(ChunkReuse, BelievesNoIndexThatIsWrong) {
    const std::string text = random_text(4 << 20, 6);
    write("old", {{"a", text}});
    write("other", {{"a", text}});
    write("new", {{"a", "!" + text.substr(1, 3 << 20) + random_text((1 << 20) - 1, 7)}});
    make("other");
    const std::string index = manifest::chunk_index_of(manifest_, "other");
    make("new");
    const std::string own = manifest::chunk_index_of(manifest_, "new");
    // The index of other content that is as long: it says that all of it is there.
    const std::string length = std::to_string(own.size()) + ":";
    manifest_.replace(manifest_.find(length + own), length.size() + own.size(),
                      std::to_string(index.size()) + ":" + index);
    take_over();
    EXPECT_TRUE(held_.blocks.empty());
    EXPECT_GE(missing(), 1U << 20);
}

INSTANTIATE_TEST_SUITE_P(OfEachFormat, ChunkReuse,
                         testing::Values(manifest::Format::kV1, manifest::Format::kHybrid,
                                         manifest::Format::kV2));

}  // namespace
}  // namespace shoal::client
