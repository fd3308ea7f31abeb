#include "hashing/chunks/sample.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <mutex>

#include "tests/hashing/reference_hash.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::chunks {
namespace {

class SampleTest : public testing::Test {
  protected:
    static constexpr std::size_t kSize = 8U << 20;

    hashing::Content content(const std::string& name, std::span<const std::byte> bytes) {
        const std::filesystem::path path = folder_ / name;
        std::ofstream(path, std::ios::binary)
            .write(reinterpret_cast<const char*>(bytes.data()), static_cast<std::streamsize>(bytes.size()));
        return hashing::Content({{path.string(), bytes.size(), false}});
    }
    double share_in(std::span<const std::byte> older, const std::vector<ByteRange>& ranges = {{0, kSize}}) {
        return share_found(take_sample(content("new", data_), ranges), content("old", older), nullptr);
    }

    shoal::test::TemporaryFolder folder_;
    const std::vector<std::byte> data_ = hashing::test::random_bytes(kSize, 1);
    std::vector<std::byte> other_ = hashing::test::random_bytes(kSize, 2);
};

TEST_F(SampleTest, FindsNothingInOtherBytes) {
    EXPECT_EQ(share_in(other_), 0);
    EXPECT_EQ(share_in({}), 0);
}

TEST_F(SampleTest, FindsDataAtAnyOffset) {
    for (const std::ptrdiff_t shift : {0, 1, 70'001, 3'000'003}) {
        std::vector<std::byte> older(other_.begin(), other_.begin() + shift);
        older.insert(older.end(), data_.begin(), data_.end());
        EXPECT_GE(share_in(older), 14.0 / 16) << shift;
    }
}

TEST_F(SampleTest, EstimatesThePartOfTheRangesThatIsThere) {
    std::copy_n(data_.begin(), kSize / 4, other_.begin() + 12'345);
    EXPECT_NEAR(share_in(other_), 0.25, 1.0 / 16);
    EXPECT_EQ(share_in(other_, {{kSize / 2, kSize / 2}}), 0);
    EXPECT_GE(share_in(other_, {{0, kSize / 16}, {kSize / 8, kSize / 8}}), 0.75);
}

TEST_F(SampleTest, WaitsOnlyForTheStartOfContentThatIsArriving) {
    std::mutex mutex;
    std::uint64_t end = 0;
    const std::vector<ByteRange> all{{0, kSize}};
    const Sample sample = take_sample(content("new", data_), all, [&](ByteRange part) {
        const std::scoped_lock lock(mutex);
        end = std::max(end, part.offset + part.size);
    });
    EXPECT_EQ(end, sample.windows.size() * sample.window_bytes);
    EXPECT_LE(end, kSize / 4);
}

TEST_F(SampleTest, ADamagedSampleFindsNothing) {
    const hashing::Content older = content("old", data_);
    EXPECT_EQ(share_found({0, {"abcd"}}, older, nullptr), 0);
    EXPECT_EQ(share_found({1U << 20, {"abc"}}, older, nullptr), 0);
    EXPECT_EQ(share_found({1U << 20, {}}, older, nullptr), 0);
}

}  // namespace
}  // namespace shoal::chunks
