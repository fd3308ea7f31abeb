#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

#include "client/push/chmod_rules.hpp"
#include "client/push/launcher.hpp"
#include "client/push/protocol.hpp"
#include "manifest/create.hpp"

namespace shoal::client::push {

struct PushOptions {
    manifest::CreateOptions create;  ///< with a name, and a canonical path as its content
    std::string directory;
    std::vector<std::string> hosts;
    Launcher launcher;
    NetworkSettings network;
    std::vector<Endpoint> listen;  ///< of the origin alone
    std::size_t parallel = 64;     ///< launches in progress
    /// A host fails after so long without a message or without progress.
    std::chrono::milliseconds timeout = std::chrono::minutes(1);
    ExtraFiles extra = ExtraFiles::kMove;
    ChmodRules chmod;
    bool dry_run = false;
    bool keep_old = false;
    bool sync = false;
};

}  // namespace shoal::client::push
