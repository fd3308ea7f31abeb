#pragma once

namespace CLI {
class App;
}

namespace shoal::client {

void setup_follow(CLI::App& app);
void setup_unfollow(CLI::App& app);

}  // namespace shoal::client
