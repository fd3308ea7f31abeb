#pragma once

#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/push/source/push_options.hpp"
#include "manifest/options/tree_options.hpp"

namespace shoal::client {

/// The options of `shoal push` as they were typed.
struct PushCommand {
    CommonOptions common;
    push::PushOptions push;
    torrentgen::TreeOptions tree;
    std::vector<std::string> hosts;
    std::string launcher;
    std::optional<bool> tls;
    bool delete_extra = false;
    bool keep_extra = false;
};

/// Those that `fleet join` has too.
void add_login_options(CLI::App& command, PushCommand& options);
void add_launch_options(CLI::App& command, PushCommand& options);
void add_push_network_options(CLI::App& command, PushCommand& options);

/// These two complete `options`, in this order. They throw Error (kUsage).
void choose_hosts(const PushCommand& command, push::PushOptions& options,
                  const std::function<void(const std::string&)>& warn);
void choose_network(const PushCommand& command, push::PushOptions& options);

}  // namespace shoal::client
