#include "client/session/paths/card_list.hpp"

#include <gmock/gmock.h>

#include <map>

#include "client/session/paths/allowed_addresses.hpp"

namespace shoal::client {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

IpAddress ip(const char* text) {
    return IpAddress::parse(text).value();
}

Card own_card(const char* address, std::int64_t mbit) {
    return {{"eth", ip(address), 24}, mbit};
}

TEST(CardList, HasTheUsableCardsFastestFirst) {
    std::vector<Card> cards{own_card("10.1.0.1", 1000), own_card("fd00::1", 400'000),
                            own_card("10.2.0.1", 25'000), own_card("10.3.0.1", 25'000)};
    cards[2].selected = false;
    cards[3].has_carrier = false;
    EXPECT_THAT(decode_cards(encode_cards(cards, 512)),
                ElementsAre(PeerCard{ip("fd00::1"), 400'000}, PeerCard{ip("10.1.0.1"), 1000}));
    EXPECT_EQ(encode_cards({cards[0]}, 9), std::string("\4\x0a\1\0\1\0\0\3\xe8", 9));
    EXPECT_EQ(encode_cards({cards[0]}, 8), "");
}

TEST(CardList, IsReadUpToTheFirstMalformedEntry) {
    const std::string one = encode_cards({own_card("10.1.0.1", 1000)}, 512);
    EXPECT_EQ(decode_cards(one + one.substr(0, 8)).size(), 1U);
    EXPECT_EQ(decode_cards(one + "\5" + one + one).size(), 1U);
    std::string many;
    for (int i = 0; i < 100; ++i) many += one;
    EXPECT_EQ(decode_cards(many).size(), 64U);
}

TEST(CardList, IsNotSentToAStrangerOnTheInternet) {
    const std::vector<Card> own{own_card("8.8.4.1", 1000), own_card("10.2.0.1", 25'000)};
    const std::string request = "shoal_cards" + std::string(97, '\0');
    EXPECT_EQ(decode_cards(answer_card_request(request, ip("10.7.0.1"), own)).size(), 2U);
    EXPECT_EQ(decode_cards(answer_card_request(request, ip("8.8.4.2"), own)).size(), 2U);
    EXPECT_EQ(answer_card_request(request, ip("8.8.8.8"), own), "");
}

TEST(CardList, IsNoLongerThanItsRequest) {
    const std::vector<Card> own{own_card("10.1.0.1", 1000), own_card("10.2.0.1", 25'000)};
    EXPECT_THAT(decode_cards(answer_card_request("shoal_cards", ip("10.7.0.1"), own)),
                ElementsAre(PeerCard{ip("10.2.0.1"), 25'000}));
    EXPECT_EQ(answer_card_request(std::string(100, 'x'), ip("10.7.0.1"), own), "");
}

class FasterAddresses : public testing::Test {
  protected:
    /// @param own  the speed of this host's card on the route to that address
    void add(const char* address, std::int64_t mbit, std::int64_t own) {
        peer_.push_back({ip(address), mbit});
        own_[ip(address)] = own;
    }
    std::vector<IpAddress> than(const char* current) {
        return faster_addresses(ip(current), own_[ip(current)], peer_,
                                [&](const IpAddress& address) { return own_.at(address); });
    }

  private:
    std::vector<PeerCard> peer_;
    std::map<IpAddress, std::int64_t> own_;
};

TEST_F(FasterAddresses, AreRankedByTheSlowerCardOfEachPath) {
    add("10.1.0.2", 1000, 1000);
    add("10.2.0.2", 400'000, 10'000);
    add("fd00::2", 25'000, 25'000);
    add("10.4.0.2", 25'000, 100'000);
    add("10.3.0.2", 25'000, 25'000);
    add("10.5.0.2", 400'000, 1000);
    add("10.6.0.2", 400'000, 0);
    EXPECT_THAT(than("10.1.0.2"), ElementsAre(ip("10.3.0.2"), ip("10.4.0.2"), ip("fd00::2"), ip("10.2.0.2")));
    EXPECT_THAT(than("10.4.0.2"), IsEmpty());
}

TEST_F(FasterAddresses, AreNeverPublicInPlaceOfAPrivateOne) {
    add("10.1.0.2", 1000, 1000);
    add("8.8.4.2", 1000, 1000);
    add("8.8.8.2", 100'000, 100'000);
    EXPECT_THAT(than("10.1.0.2"), IsEmpty());
    add("10.2.0.2", 10'000, 10'000);
    EXPECT_THAT(than("8.8.4.2"), ElementsAre(ip("10.2.0.2"), ip("8.8.8.2")));
}

TEST_F(FasterAddresses, DoNotReplaceAPathOfUnknownSpeed) {
    add("10.1.0.2", 0, 1000);
    add("10.2.0.2", 1000, 0);
    add("10.3.0.2", 100'000, 100'000);
    EXPECT_THAT(than("10.1.0.2"), IsEmpty());
    EXPECT_THAT(than("10.2.0.2"), IsEmpty());
    EXPECT_THAT(than("127.83.0.1"), IsEmpty()) << "a tunnel or address translation";
}

}  // namespace
}  // namespace shoal::client
