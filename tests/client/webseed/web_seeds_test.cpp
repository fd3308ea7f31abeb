#include "client/webseed/web_seeds.hpp"
#include "tests/client/swarm/fake_swarm.hpp"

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
class WebSeedsOfOneFile : public testing::Test, public FakeSwarm {
  protected:
    static manifest::Manifest one_file() {
        manifest::Manifest manifest;
        manifest.single_file = true;
        manifest.web_seeds = {kUrl};
        return manifest;
    }
    void answers(State state = State::kGood) { seeds_.take(kUrl, {state, "returned HTTP 503", "", kUrl}); }
    void add_web_seed(TorrentId, const std::string& url) override { done_.push_back("add " + url); }
    void remove_web_seed(TorrentId, const std::string& url) override { done_.push_back("remove " + url); }
    void remove_web_seeds(TorrentId) override { done_.emplace_back("hold"); }

    std::vector<std::string> done_;
    WebSeedProber prober_;
    WebSeeds seeds_{
        *this,
        1,
        prober_,
        one_file(),
        "de",
        [this](const std::string&, const webseed::Finding& finding) { done_.push_back(finding.why); },
        WebSeeds::TimePoint()};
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
