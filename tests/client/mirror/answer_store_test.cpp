#include <gmock/gmock.h>

#include "client/mirror/answers/answer_store.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::mirror {
namespace {

TEST(AnswerStore, ChangesAreTheSharedAnswersAfterTheCursor) {
    const test::TemporaryFolder folder;
    std::int64_t cursor = 0;
    {
        AnswerStore store(folder.path() / "db");
        store.put({"own", 1, "x"}, false);
        store.put({"shared", 2, std::string("a\0b", 3)}, true);
        EXPECT_EQ(store.changes(cursor).size(), 1U);
        EXPECT_TRUE(store.changes(cursor).empty());
    }
    AnswerStore store(folder.path() / "db");
    EXPECT_EQ(store.get("shared").value().bytes.size(), 3U);
    store.put({"shared", 3, "new"}, true);
    EXPECT_EQ(store.changes(cursor).at(0).time, 3);
}

TEST(AnswerStore, TheAnswersStoredLongestAgoAreEvicted) {
    const test::TemporaryFolder folder;
    AnswerStore store(folder.path() / "db", 280'000);
    for (const char* key : {"a", "b", "a", "c"}) store.put({key, 1, std::string(100'000, 'x')}, true);
    EXPECT_TRUE(store.get("a"));
    EXPECT_FALSE(store.get("b"));
    EXPECT_TRUE(store.get("c"));
}

TEST(AnswerStore, AFileThatCannotBeCreatedFailsNoRequest) {
    const test::TemporaryFolder folder;
    AnswerStore store(folder.path() / "absent/db");
    store.put({"a", 1, "x"}, true);
    EXPECT_FALSE(store.get("a"));
}

}  // namespace
}  // namespace shoal::mirror
