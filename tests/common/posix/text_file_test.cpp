#include "common/posix/text_file.hpp"

#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <vector>

#include "common/base/error.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal {
namespace {

using namespace std::string_literals;

std::string numbered_entries(std::string_view bytes) {
    std::string all;
    for_each_entry(decode_text(bytes, "list"), [&all](const TextLine& line) {
        all += std::to_string(line.number) + "=" + std::string(line.text) + ";";
    });
    return all;
}

std::string decoding_error(std::string_view bytes) {
    try {
        decode_text(bytes, "list");
    } catch (const Error& error) {
        return error.what();
    }
    return {};
}

TEST(TextFile, ReadsEveryLineBreakAndKeepsLineNumbers) {
    for (const char* bytes : {"x\n\ny", "x\r\n\r\ny\r\n", "x\r\ry\r", " x\t\n  \ny \n\n", "x\n # z\ny\n",
                              "\xef\xbb\xbfx\r\n\n\xef\xbb\xbfy"})
        EXPECT_EQ(numbered_entries(bytes), "1=x;3=y;") << bytes;
    EXPECT_EQ(numbered_entries(""), "");
    EXPECT_EQ(numbered_entries("\xe9t\xe9"), "1=\xe9t\xe9;") << "a path need not be UTF-8";
}

TEST(TextFile, ConvertsUtf16OfBothByteOrders) {
    const std::string expected = "x\n\xc3\xa9\xe2\x82\xac\xf0\x9f\x98\x80";  // U+00E9, U+20AC, U+1F600
    EXPECT_EQ(decode_text("\xff\xfex\0\r\0\n\0\xe9\0\xac\x20\x3d\xd8\0\xde"s, "list"), expected);
    EXPECT_EQ(decode_text("\xfe\xff\0x\0\n\0\xe9\x20\xac\xd8\x3d\xde\0"s, "list"), expected);
}

TEST(TextFile, NamesEncodingsThatItCannotRead) {
    for (const std::string& bytes :
         {"\xff\xfex"s, "\xff\xfe\x3d\xd8"s, "\xff\xfe\x3d\xd8x\0"s, "\xff\xfe\0\xde"s})
        EXPECT_EQ(decoding_error(bytes), "list: the file is not valid UTF-16: save it as UTF-8");
    for (const std::string& bytes : {"x\0y\0"s, "\xff\xfe\0\0x\0\0\0"s})
        EXPECT_NE(decoding_error(bytes).find("UTF-32, or UTF-16 without"), std::string::npos);
}

TEST(TextFile, TakesAPathAsWrittenOnlyIfItExists) {
    const test::TemporaryFolder folder;
    for (const char* name : {"blank ", "#hash", "take # 2"}) std::ofstream(folder / name) << "x";
    std::vector<std::string> paths;
    for_each_line("blank \nother \n#hash\n#note\n take # 2\nthird # note\nshow #1\n\n",
                  [&](const TextLine& line) { paths.emplace_back(listed_path(line, folder.path())); });
    EXPECT_EQ(paths,
              (std::vector<std::string>{"blank ", "other", "#hash", "", "take # 2", "third", "show #1", ""}));
}

}  // namespace
}  // namespace shoal
