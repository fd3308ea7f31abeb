#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <libtorrent/torrent_info.hpp>
#include <string>
#include <vector>

#include "common/base/error.hpp"
#include "manifest/create.hpp"
#include "manifest/manifest.hpp"
#include "tests/manifest/content_fixture.hpp"

namespace shoal::manifest {
namespace {

/// Returns a manifest with the file "d/f", the link "l" to "d", and these entries.
std::string manifest_with(const std::vector<TreeEntry>& entries) {
    std::string list;
    for (const TreeEntry& entry : entries)
        list += fmt::format("d4:link{}:{}4:path{}:{}e", entry.link.size(), entry.link, entry.path.size(),
                            entry.path);
    return fmt::format(
        "d4:infod5:filesld6:lengthi5e4:pathl1:d1:feed4:attr1:l6:lengthi0e4:pathl1:le12:symlink pathl1:deee"
        "4:name1:r12:piece lengthi16384e6:pieces20:{}10:shoal treel{}eee",
        std::string(20, 'h'), list);
}

std::string refusal_of(const std::vector<TreeEntry>& entries) {
    try {
        parse_manifest(manifest_with(entries), "test");
        return "accepted";
    } catch (const Error& error) {
        EXPECT_EQ(error.code(), ExitCode::kBadTorrent);
        return error.what();
    }
}

TEST(TreeEntries, AreReadAsWritten) {
    const std::vector<TreeEntry> entries{{"d/top", ".."}, {"e/mpty", ""}, {"l", "./d/"}, {"m", "d/../e/x"}};
    EXPECT_EQ(parse_manifest(manifest_with(entries), "test").tree_entries, entries);
}

TEST(TreeEntries, CannotLeadOutsideTheContent) {
    using ::testing::HasSubstr;
    for (const char* text : {"/etc", "..", "d/../..", "../r/d", "l/..", "top/..", "missing/../d", "d/f/.."})
        EXPECT_THAT(refusal_of({{"top", "."}, {"x", text}}), HasSubstr("'x' points outside")) << text;
    for (const char* path : {"", "..", "../x", "/x", "a//b", "a/./b"})
        EXPECT_THAT(refusal_of({{path, ""}}), HasSubstr("unsafe path")) << path;
    EXPECT_THAT(refusal_of({{"x", std::string("d\0/../..", 8)}}), HasSubstr("NUL"));
}

TEST(TreeEntries, CannotConflictWithOtherPaths) {
    using ::testing::HasSubstr;
    EXPECT_THAT(refusal_of({{"d", "."}}), HasSubstr("'d' is both a file and a directory"));
    EXPECT_THAT(refusal_of({{"l/below", ""}}), HasSubstr("'l' is both a file and a directory"));
    EXPECT_THAT(refusal_of({{"d/f", "."}}), HasSubstr("two files"));
    EXPECT_THAT(refusal_of({{"l", "elsewhere"}}), HasSubstr("two files"));
    EXPECT_THAT(refusal_of({{"l", "d"}, {"l", "./d"}}), HasSubstr("two files"));
}

TEST(TreeEntries, HoldEveryLinkThatLibtorrentWouldPointAtItself) {
    const shoal::test::TemporaryFolder folder;
    const std::filesystem::path root = folder / "root";
    test::write(root / "d" / "f", "bytes");
    std::filesystem::create_directory(root / "empty");
    const std::vector<TreeEntry> hidden{{"dangling", "nowhere"},
                                        {"loop", "loop"},
                                        {"to-dangling", "dangling"},
                                        {"to-empty", "empty"},
                                        {"top", "."}};
    for (const TreeEntry& link : hidden) std::filesystem::create_symlink(link.link, root / link.path);
    std::filesystem::create_symlink("d/f", root / "file");
    std::filesystem::create_symlink("file", root / "chain");
    std::filesystem::create_symlink("d", root / "directory");
    CreateOptions options;
    options.content = root;
    options.whole_tree = true;
    options.symlinks = Symlinks::kKeep;
    for (const Format format : {Format::kV1, Format::kHybrid, Format::kV2}) {
        options.format = format;
        const std::string bytes = create_manifest(options, nullptr).bytes;
        EXPECT_THAT(parse_manifest(bytes, "test").tree_entries, ::testing::IsSupersetOf(hidden));
        const lt::torrent_info info(lt::span<const char>(bytes.data(), std::ssize(bytes)), lt::from_span);
        std::vector<std::string> targets;
        for (const lt::file_index_t file : info.files().file_range())
            if (info.files().file_flags(file) & lt::file_storage::flag_symlink)
                targets.push_back(info.files().symlink(file));
        EXPECT_THAT(targets, ::testing::ElementsAre("root/file", "root/d", "root/d/f"));
    }
}

}  // namespace
}  // namespace shoal::manifest
