#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/push/launch/launcher.hpp"
#include "client/push/protocol/protocol.hpp"
#include "common/text/printable.hpp"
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
    explicit StaleHashes(std::vector<std::string> suspects)
        : Error(
              ExitCode::kMismatch,
              printable(suspects.at(0)) + (suspects.size() > 1 ? " or one of the small files after it" : ""),
              "has changed although its size and times have not, so the cached hashes are wrong"),
          files(std::move(suspects)) {}

    std::vector<std::string> files;      ///< the paths of those that share the wrong piece
    std::optional<std::uint32_t> piece;  ///< if a host has rejected it
    std::set<std::string> lacking;       ///< the hosts that have tried to download that piece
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
    bool dry_run = false;
    bool keep_old = false;
    bool sync = true;
    bool checksum = false;      ///< read everything, at both ends
    bool stores_hashes = true;  ///< in the cache
};

}  // namespace shoal::client::push
