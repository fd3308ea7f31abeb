#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <string>

#include "client/policy/rarest_first.hpp"

namespace shoal::policy {
namespace {

/// "2a" is the second host, which wants the torrent a.
class RarestFirstTest : public ::testing::Test {
  protected:
    using Copies = std::shared_ptr<std::uint32_t>;

    /// @param most  that are served
    std::string serve(std::size_t most) {
        std::string served;
        queue.serve(
            [&](const std::string& peer) {
                if (served.size() == 2 * most) return false;
                served += peer;
                return true;
            },
            1);
        return served;
    }

    Copies a = std::make_shared<std::uint32_t>(0);
    Copies b = std::make_shared<std::uint32_t>(0);
    void add(const std::string& peer, const Copies& copies) { queue.add(peer[0], peer, copies); }

    RarestFirst<char, std::string> queue;
};

TEST_F(RarestFirstTest, ServesWhoWaitsLongestWhereAllIsEquallyRare) {
    add("1a", a);
    add("1b", b);
    add("2a", a);
    EXPECT_EQ(serve(3), "1a1b2a");
    EXPECT_EQ(serve(3), "");
}

TEST_F(RarestFirstTest, CountsCopiesThatWereMadeWhileAPeerWaited) {
    add("1a", a);
    add("2a", a);
    add("3a", a);
    add("1b", b);
    add("2b", b);
    EXPECT_EQ(serve(1), "1a");
    *a = 1;
    EXPECT_EQ(serve(1), "1b");
    *b = 2;
    EXPECT_EQ(serve(9), "2a3a2b");
}

TEST_F(RarestFirstTest, ServesWhoWaitsLongestOnceThereAreCopiesHoweverMany) {
    *a = 9;
    *b = 1;
    add("1a", a);
    add("1b", b);
    EXPECT_EQ(serve(2), "1a1b");
}

TEST_F(RarestFirstTest, KeepsThePlaceOfWhoCannotBeServed) {
    add("1a", a);
    add("1b", b);
    std::string asked;
    queue.serve(
        [&](const std::string& peer) {
            asked += peer;
            return peer != "1a";
        },
        2);
    EXPECT_EQ(asked, "1a1b");
    add("2b", b);
    EXPECT_EQ(serve(2), "1a2b");
}

TEST_F(RarestFirstTest, FinishesWhatHasBegun) {
    *b = 1;
    add("1a", a);
    add("2b", b);
    queue.add_begun('3', "3b");
    EXPECT_EQ(serve(9), "3b1a2b");
}

TEST_F(RarestFirstTest, ServesTheHostThatIsServedTheLeastOnceThereAreCopies) {
    *a = 1;
    *b = 5;
    add("1a", a);
    add("2b", b);
    queue.began('1');
    EXPECT_EQ(serve(1), "2b");
    add("2b", b);
    queue.began('2');
    EXPECT_EQ(serve(1), "1a");
    add("1a", a);
    queue.ended('2');
    EXPECT_EQ(serve(1), "2b");
}

TEST_F(RarestFirstTest, ServesWhatNobodyHasBeforeWhoeverIsServedTheLeast) {
    *b = 1;
    add("1a", a);
    add("2b", b);
    queue.began('1');
    EXPECT_EQ(serve(2), "1a2b");
}

}  // namespace
}  // namespace shoal::policy
