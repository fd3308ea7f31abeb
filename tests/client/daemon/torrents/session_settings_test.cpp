#include "client/daemon/torrents/session_settings.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <vector>

#include "common/base/error.hpp"
#include "tests/client/swarm/fake_swarm.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::daemon {
namespace {

struct LimitRecorder : client::FakeSwarm {
    void limit_session(std::uint64_t down, std::uint64_t, int) override { download_limits.push_back(down); }
    std::vector<std::uint64_t> download_limits;
};

class SessionSettingsTest : public testing::Test {
  protected:
    SessionSettingsTest() { options.session.download_folder = (folder / "configured").string(); }

    test::TemporaryFolder folder;
    StateStore store{folder / "state"};
    StateHealth health;
    SessionState state{store, health, [] { return std::int64_t{0}; }};
    LimitRecorder swarm;
    WeekTime time;
    SessionSettings settings{swarm, state, [this] { return time; }};
    EngineOptions options;
};

TEST_F(SessionSettingsTest, ALimitIsSentOnlyWhenItChanges) {
    options.rate_rules = {parse_rate_rule("08:00-18:00 down=1MB/s")};
    settings.reconfigure(options);
    for (const int hour : {7, 8, 9, 18}) {
        time.minute = hour * 60;
        settings.apply_limits();
    }
    EXPECT_THAT(swarm.download_limits, testing::ElementsAre(0, 1'000'000, 0));
}

TEST_F(SessionSettingsTest, AChangeOverridesALaterConfiguration) {
    settings.reconfigure(options);
    SessionChange change;
    change.peer_limit = 7;
    settings.change(change);
    options.session.peer_limit = 8;
    options.session.peer_limit_per_torrent = 9;
    settings.reconfigure(options);
    EXPECT_EQ(settings.view().peer_limit, 7);
    EXPECT_EQ(settings.view().peer_limit_per_torrent, 9);
}

TEST_F(SessionSettingsTest, AnUnusableDirectoryIsRefusedOrFallsBackToTheConfiguredOne) {
    settings.reconfigure(options);
    std::ofstream(folder / "file") << "x";
    SessionChange change;
    change.download_folder = (folder / "file/below").string();
    EXPECT_THROW(settings.change(change), Error);
    EXPECT_FALSE(state.changes().download_folder.has_value());
    state.change(change);  // as an earlier run stored it
    settings.reconfigure(options);
    EXPECT_EQ(settings.view().download_folder, options.session.download_folder);
}

}  // namespace
}  // namespace shoal::daemon
