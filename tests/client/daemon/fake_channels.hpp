#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "client/daemon/api/channels.hpp"

namespace shoal::daemon {

/// Remembers what it was told to do.
class FakeChannels : public Channels {
  public:
    std::vector<FollowRequest> requests;
    std::vector<std::string> left;
    std::vector<FollowView> views;

    void follow(const FollowRequest& request) override { requests.push_back(request); }
    void unfollow(std::string_view channel) override { left.emplace_back(channel); }
    std::vector<FollowView> followed() const override { return views; }
    HostView host() const override { return {}; }
    void set_labels(std::vector<std::string>) override {}
    void report_now() override {}
    std::vector<UnfollowedRelease> clean(std::string_view, ReleaseDeletion) override { return {}; }
    void say(std::string_view, std::vector<std::string>) override {}
    std::string take_bundle(const std::string&, const std::string&) override { return {}; }
};

}  // namespace shoal::daemon
