#include "manifest/ceiling.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <libtorrent/bdecode.hpp>

#include "common/base/error.hpp"
#include "manifest/create.hpp"
#include "manifest/decode.hpp"
#include "tests/manifest/content_fixture.hpp"

namespace shoal::manifest {
namespace {

bool has_at_most_items(const std::string& bytes, std::uint64_t items) {
    lt::error_code error;
    lt::bdecode(bytes, error, nullptr, 100, static_cast<int>(items));
    return !error;
}

std::string refusal_of_size(const ManifestSize& size) {
    try {
        check_ceiling("tree", size);
    } catch (const Error& error) {
        EXPECT_EQ(error.code(), ExitCode::kUsage);
        return error.what();
    }
    return {};
}

TEST(Ceiling, ThePredictionIsALittleBelowTheManifest) {
    const shoal::test::TemporaryFolder folder;
    CreateOptions options;
    options.content = folder / "root";
    options.piece_size = 16 << 10;
    options.whole_tree = true;
    for (std::size_t i = 0; i < 300; ++i) {
        test::write(options.content / "a" / "b" / fmt::format("file-{}", i), test::noise(i % 3 * 7000, i));
        std::filesystem::create_directory(options.content / fmt::format("empty-{}", i));
    }
    for (const Format format : {Format::kV1, Format::kHybrid, Format::kV2}) {
        SCOPED_TRACE(static_cast<int>(format));
        options.format = format;
        const std::string bytes = create_manifest(options, {}).bytes;
        const ManifestSize size = predict_size(options, plan_manifest(options));
        EXPECT_LE(size.bytes, bytes.size());
        EXPECT_GE(size.bytes, bytes.size() * 9 / 10);
        EXPECT_FALSE(has_at_most_items(bytes, size.items - 1));
        EXPECT_TRUE(has_at_most_items(bytes, size.items * 11 / 10));
        EXPECT_LE(predict_size(options, walk_content(options.content, walk_options(options))).bytes,
                  size.bytes);
    }
}

/// docs/limits.md promises this. The worst case has padding after every file, and a chunk index.
TEST(Ceiling, HoldsTwoTerabytesInAMillionFiles) {
    constexpr std::uint64_t kFiles = 1'000'000;
    CreatePlan plan;
    plan.piece_size = 2 << 20;
    FileEntry file;
    file.path =
        "aaaaaaaaa/bbbbbbbbb/ccccccccc/ddddddddd/eeeeeeeee/fffffffff/ggggggggg/hhhhhhhhh/iiiiiiiii/"
        "jjjjjjjjjj";
    file.size = 2'000'000;
    FileEntry padding;
    padding.size = plan.piece_size - file.size;
    padding.path = fmt::format(".pad/{}", padding.size);
    padding.pad = true;
    plan.files = {file, padding};
    const ManifestSize one = predict_size({}, plan);
    // The prediction leaves out the attribute of padding, and each group of files may add a chunk.
    constexpr std::uint64_t kOtherBytes = 9 + 40;
    constexpr std::uint64_t kIndexBytes = 20'000'000;
    EXPECT_EQ(refusal_of_size({(one.bytes + kOtherBytes) * kFiles + kIndexBytes, (one.items + 2) * kFiles}),
              "");
}

TEST(Ceiling, CountsTheChunkIndex) {
    CreateOptions options;
    Walk walk;
    walk.files.emplace_back().size = 1'500'000'000'000;
    const std::uint64_t without = predict_size(options, walk).bytes;
    options.chunk_index = true;
    EXPECT_THAT(predict_size(options, walk).bytes - without,
                testing::AllOf(testing::Gt(9'000'000), testing::Lt(14'400'000)));
}

TEST(Ceiling, RefusesOnlyAboveItsLimits) {
    EXPECT_EQ(refusal_of_size({kMaxManifestBytes, kMaxManifestItems}), "");
    EXPECT_THAT(refusal_of_size({300 << 20, 1}), testing::HasSubstr("300.00 MiB, and the limit is 256MiB"));
    EXPECT_THAT(refusal_of_size({1, kMaxManifestItems + 1}),
                testing::HasSubstr("30000001 items, and the limit is 30000000"));
}

TEST(Ceiling, AManifestWithTooManyItemsIsCalledTooLarge) {
    std::string empty_lists = "le";  // Each byte is an item.
    while (empty_lists.size() < kMaxManifestItems) empty_lists += empty_lists;
    const std::string bytes = "d1:al" + empty_lists + "ee";
    EXPECT_THAT([&] { decode(bytes, "it", 10); },
                testing::ThrowsMessage<Error>(testing::HasSubstr("too large")));
}

}  // namespace
}  // namespace shoal::manifest
