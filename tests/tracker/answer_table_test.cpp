#include <gmock/gmock.h>

#include "common/base/digest.hpp"
#include "common/fleet/fleet.hpp"
#include "tracker/web/answer_table.hpp"

namespace shoal::tracker {
namespace {

TEST(AnswerTable, TheNewestAnswerWinsAndTheSameBodyIsNotSentAgain) {
    AnswerTable table;
    const AnswerKey key{{1}};
    EXPECT_TRUE(table.offer(key, 5, sha256_hex("one")));
    table.put(key, {5, "one"});
    EXPECT_FALSE(table.offer(key, 7, sha256_hex("one")));
    EXPECT_FALSE(table.offer(key, 6, sha256_hex("two")));
    table.put(key, {6, "two"});
    EXPECT_EQ(table.get(key).value().body, "one");
    EXPECT_TRUE(table.offer(key, 8, sha256_hex("two")));
    table.put(key, {8, "two"});
    EXPECT_EQ(table.get(key).value().body, "two");
}

TEST(AnswerTable, AFullTableDropsTheOldestAnswer) {
    AnswerTable table(2 * AnswerTable::kEntryBytes);
    table.put({{1}}, {1, ""});
    table.put({{2}}, {2, ""});
    table.offer({{1}}, 3, sha256_hex(""));
    table.put({{3}}, {4, ""});
    EXPECT_TRUE(table.get({{1}}));
    EXPECT_FALSE(table.get({{2}}));
    EXPECT_TRUE(table.get({{3}}));
}

}  // namespace
}  // namespace shoal::tracker
