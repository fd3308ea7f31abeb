#include "client/receive/replacement/work_directory.hpp"

#include <gmock/gmock.h>

#include <fstream>

#include "client/receive/replacement/replacement_plan.hpp"
#include "client/receive/update/directories.hpp"
#include "common/posix/file_io.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

using testing::ElementsAre;

class WorkDirectoryTest : public testing::Test {
  protected:
    void SetUp() override {
        for (const char* path : {"live/a", "live/b", "live/extra", "staged/a", "staged/b"}) append(path);
        rules.extra = ExtraFiles::kDelete;
        ASSERT_TRUE(work.try_lock());
    }
    void append(const std::string& path) const {
        make_directories((folder / path).parent_path());
        std::ofstream(folder / path, std::ios::app) << path;
    }
    [[nodiscard]] std::string text(const std::string& path) const { return read_file(folder / path, 100); }
    [[nodiscard]] Place place(const std::string& name) const { return {(folder / name).parent_path(), name}; }
    [[nodiscard]] TreeSurvey survey() const {
        return survey_tree(place("live"), ScannedEntry(folder / "live"), listing, rules, {}, [] {});
    }
    void exchange(const TreeSurvey& surveyed) const {
        FileSet disposable = surveyed.disposable;
        for (const auto& [path, entry] : listing)
            if (const auto& status = surveyed.present[entry.number]) disposable.add(path, *status);
        const UpdatePlan plan = plan_replacement(listing, surveyed, staying);
        TreeUpdate(work.begin_delivery(folder / "staged", disposable, false), plan, [] {}).run(false);
    }

    test::TemporaryFolder folder;
    WorkDirectory work{place("live")};
    TreeListing listing{{"", {S_IFDIR}}, {"a", {S_IFREG, 0, 0, 1}}, {"b", {S_IFREG, 0, 0, 2}}};
    std::vector<bool> staying{true, false, false, false};
    ReplacementRules rules;
};

TEST_F(WorkDirectoryTest, KeepsWhatWasWrittenAfterTheSurvey) {
    const TreeSurvey surveyed = survey();
    append("live/b");
    append("live/late");
    exchange(surveyed);
    EXPECT_THAT(work.finish_deliveries([] {}),
                ElementsAre(testing::FieldsAre(folder / "live.extra", 1U, false)));
    EXPECT_THAT(names_in(folder / "live.extra"), ElementsAre("b"));
    EXPECT_EQ(text("live/late"), "live/late");
    EXPECT_EQ(text("live/b"), "staged/b");
}

TEST_F(WorkDirectoryTest, AFailedRenameRestoresTheOldVersion) {
    append("live/out/checkpoint");
    rules.selection.filter.exclude = {"out"};
    listing["missing"] = {S_IFREG, 0, 0, 3};
    EXPECT_THROW(exchange(survey()), Error);
    EXPECT_TRUE(work.finish_deliveries([] {}).empty());
    for (const char* path : {"live/a", "live/b", "live/extra", "live/out/checkpoint", "staged/a", "staged/b"})
        EXPECT_EQ(text(path), path);
}

TEST_F(WorkDirectoryTest, LocksOneName) {
    EXPECT_FALSE(WorkDirectory(place("live")).try_lock());
    EXPECT_TRUE(work.exists());
    EXPECT_TRUE(WorkDirectory(place("other")).try_lock());
    EXPECT_FALSE(WorkDirectory(place("other")).exists());
}

}  // namespace
}  // namespace shoal::client
