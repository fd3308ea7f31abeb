#include "client/webseed/web_seeds.hpp"

#include <gmock/gmock.h>

#include <string>
#include <vector>

namespace shoal::client {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;
using State = webseed::Finding::State;

constexpr const char* kUrl = "http://127.0.0.1:1/one.bin";

/// The looks that it begins itself find nobody; what they would tell is told by the tests.
class WebSeedsOfOneFile : public testing::Test {
  protected:
    WebSeedsOfOneFile() { seeds_.begin({kUrl}, true, "de", WebSeeds::TimePoint()); }

    void answers(State state = State::kGood) {
        seeds_.take({1, kUrl, {state, "returned HTTP 503", "", kUrl}});
    }

    std::vector<std::string> done_;
    webseed::WebSeedWatch watch_{webseed::Rules()};
    WebSeeds seeds_{
        1,
        watch_,
        {[this] { done_.emplace_back("hold"); },
         [this](const std::string& url) { done_.emplace_back("add " + url); },
         [this](const std::string& url) { done_.emplace_back("remove " + url); },
         [this](const std::string&, const webseed::Finding& finding) { done_.push_back(finding.why); }}};
};

TEST_F(WebSeedsOfOneFile, IsAskedAnewWhenItIsWellAgain) {
    seeds_.failed(kUrl, "503 Service Unavailable", WebSeeds::TimePoint(1s));
    answers(State::kBad);
    EXPECT_THAT(done_, ElementsAre("returned HTTP 503"));
    done_.clear();
    seeds_.tick(WebSeeds::TimePoint(20s), true);
    answers();
    EXPECT_THAT(done_, ElementsAre(std::string("remove ") + kUrl, std::string("add ") + kUrl));
    EXPECT_THAT(seeds_.failures(), IsEmpty());
}

TEST_F(WebSeedsOfOneFile, IsAskedAnewWhenTheLinkThatItRedirectsToHasExpired) {
    answers();
    seeds_.failed("http://store/1?expires=5", "403 Forbidden", WebSeeds::TimePoint(1s));
    seeds_.tick(WebSeeds::TimePoint(20s), true);
    answers();
    EXPECT_THAT(done_, ElementsAre("remove http://store/1?expires=5", std::string("remove ") + kUrl,
                                   std::string("add ") + kUrl));
}

TEST_F(WebSeedsOfOneFile, IsLeftAloneWhileSomethingArrives) {
    answers();
    seeds_.tick(WebSeeds::TimePoint(20s), false);
    answers();
    EXPECT_THAT(done_, IsEmpty());
}

}  // namespace
}  // namespace shoal::client
