#pragma once

namespace CLI {
class App;
}

/// Each function adds one command, with its options and its callback, to the program.
namespace shoal::client {

void setup_add(CLI::App& app);
void setup_channel(CLI::App& app);
void setup_daemon(CLI::App& app);
void setup_dht_node(CLI::App& app);
void setup_doctor(CLI::App& app);
void setup_disk(CLI::App& app);
void setup_clean(CLI::App& app);
void setup_fleet_agent(CLI::App& app);
void setup_fleet(CLI::App& app);
void setup_follow(CLI::App& app);
void setup_get(CLI::App& app);
void setup_init(CLI::App& app);
void setup_key(CLI::App& app);
void setup_limit(CLI::App& app);
void setup_list(CLI::App& app);
void setup_mirror(CLI::App& app);
void setup_node(CLI::App& app);
void setup_pause(CLI::App& app);
void setup_portable(CLI::App& app);
void setup_publish(CLI::App& app);
void setup_push(CLI::App& app);
void setup_push_agent(CLI::App& app);
void setup_remove(CLI::App& app);
void setup_resume(CLI::App& app);
void setup_rollback(CLI::App& app);
void setup_rollout(CLI::App& app);
void setup_seed(CLI::App& app);
void setup_share(CLI::App& app);
void setup_status(CLI::App& app);
void setup_top(CLI::App& app);
void setup_unfollow(CLI::App& app);
void setup_verify(CLI::App& app);
void setup_wait(CLI::App& app);

}  // namespace shoal::client
