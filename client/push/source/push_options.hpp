#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "client/push/launch/launcher.hpp"
#include "client/push/protocol/protocol.hpp"
#include "client/push/source/chmod_rules.hpp"
#include "manifest/create.hpp"

namespace shoal::client {
class LocalCopy;
}

namespace shoal::client::push {

/// Whether the entries of the source go into DIR itself.
enum class Fill {
    kNo,
    kAdd,
    kMirror,      ///< DIR's other entries are deleted
    kNamedFiles,  ///< the source is the directory of several files that the user named
};

/// The source differs from its cached hashes. A push with `checksum` reads it again.
struct StaleHashes : Error {
    explicit StaleHashes(std::string_view name)
        : Error(ExitCode::kMismatch, name,
                "a file has changed although its times have not, so the cached hashes are wrong") {}
};

struct PushOptions {
    manifest::CreateOptions create;   ///< with a name, and a canonical path as its content
    std::shared_ptr<LocalCopy> copy;  ///< holds the content if the source is a URL; otherwise null
    SourceIdentity source;
    std::string directory;
    std::vector<Host> hosts;
    Launcher launcher;
    NetworkSettings network;
    std::vector<Endpoint> listen;  ///< of the origin alone
    std::size_t parallel = 0;      ///< launches in progress; 0: as many as this machine can afford
    /// A host fails after so long without a message or without progress.
    std::chrono::milliseconds timeout = std::chrono::minutes(1);
    ExtraFiles extra = ExtraFiles::kMove;
    Fill fill = Fill::kNo;  ///< any other goes with ExtraFiles::kKeep, for which 0.2.0 is refused
    ChmodRules chmod;
    bool dry_run = false;
    bool keep_old = false;
    bool sync = false;
    bool checksum = false;  ///< read everything, at both ends
};

}  // namespace shoal::client::push
