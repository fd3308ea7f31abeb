#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <ostream>
#include <random>

#include "common/posix/file_io.hpp"
#include "tests/fuzz/reader.hpp"

/// A short run without a fuzzer: samples, what was found before (corpus/READER/), and changes of both from a
/// seed. tests/fuzz/run.sh makes long ones, which see where the bytes lead.
namespace shoal::fuzz {

/// Its name in the list of tests, where GoogleTest would write its bytes.
static void PrintTo(const Reader& reader, std::ostream* out) {
    *out << reader.name;
}

namespace {

constexpr int kChanges = SHOAL_FUZZ_CHANGES;  // of each reader
constexpr std::size_t kMostBytes = 4096;

std::vector<std::string> known(const Reader& reader) {
    std::vector<std::string> inputs = reader.samples();
    const std::filesystem::path found = std::filesystem::path(SHOAL_FUZZ_CORPUS) / reader.name;
    if (std::filesystem::exists(found))
        for (const auto& entry : std::filesystem::directory_iterator(found))
            inputs.push_back(read_file(entry.path(), 1 << 20));
    std::sort(inputs.begin(), inputs.end());
    return inputs;
}

/// One to four changes of `from`, some of them with a part of `other`.
std::string changed(const std::string& from, const std::string& other, std::mt19937& random) {
    std::string bytes = from;
    const auto below = [&](std::size_t end) { return end == 0 ? 0 : random() % end; };
    for (std::size_t left = 1 + below(4); left > 0; --left) {
        const std::size_t at = below(bytes.size());
        const std::size_t count = below(std::min<std::size_t>(16, bytes.size() - at)) + 1;
        switch (below(6)) {
            case 0:
                if (!bytes.empty()) bytes[at] = static_cast<char>(random());
                break;
            case 1:
                bytes.erase(at, count);
                break;
            case 2:
                bytes.insert(at, bytes.substr(at, count));
                break;
            case 3: {
                const std::size_t start = below(other.size());
                bytes.insert(at, other.substr(start, below(other.size() - start) + 1));
                break;
            }
            case 4:
                bytes.resize(at);
                break;
            default: {  // numbers are where readers go wrong
                constexpr const char* kNumbers[] = {"0",          "-1",        "9", "99999999999999999999",
                                                    "4294967296", "2147483648"};
                const std::size_t digit = bytes.find_first_of("0123456789", at);
                if (digit != std::string::npos) bytes.replace(digit, 1, kNumbers[below(std::size(kNumbers))]);
            }
        }
    }
    return bytes.substr(0, kMostBytes);
}

class FuzzedReader : public ::testing::TestWithParam<Reader> {};

TEST_P(FuzzedReader, KeepsItsPromisesWhateverTheBytes) {
    const std::vector<std::string> inputs = known(GetParam());
    ASSERT_FALSE(inputs.empty());
    for (const std::string& sample : GetParam().samples()) EXPECT_TRUE(GetParam().read(sample)) << sample;
    for (const std::string& input : inputs) GetParam().read(input);
    GetParam().read("");
    std::mt19937 random(1);
    for (int i = 0; i < kChanges; ++i) {
        const auto change = i % 2 == 0 && GetParam().change != nullptr ? GetParam().change : changed;
        GetParam().read(change(inputs[random() % inputs.size()], inputs[random() % inputs.size()], random));
    }
}

INSTANTIATE_TEST_SUITE_P(All, FuzzedReader, ::testing::ValuesIn(SHOAL_FUZZ_READERS()),
                         [](const auto& one) { return one.param.name; });

}  // namespace
}  // namespace shoal::fuzz
