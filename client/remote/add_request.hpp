#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "client/remote/rpc_client.hpp"

namespace shoal::remote {

/// What torrents a daemon is given, and how it is to treat them.
struct AddOptions {
    std::vector<std::string> torrents;
    std::map<std::string, std::string> manifests;  ///< of those that are loaded already
    std::filesystem::path folder;                  ///< on the daemon's machine; empty: the daemon's own
    bool paused = false;
    std::optional<int> priority;  ///< 1 high, -1 low
    std::vector<std::string> labels;
    std::vector<std::string> files;
    std::filesystem::path reuse;
    bool force = false;
    bool keep_old = false;
};

/// One torrent on its way to the daemon.
struct AddCall {
    std::string torrent;    ///< as the user named it
    std::string arguments;  ///< of torrent-add, a JSON object
};
/// One a torrent. Reads the .torrent files. Throws Error.
/// @param refused  where it is not null: one that cannot be read is told to it and left out
using RefusedTorrent = std::function<void(const std::string& torrent, const Error& error)>;
std::vector<AddCall> add_requests(const AddOptions& options, const RefusedTorrent& refused = {});

/// What a duplicate has added to the torrent that the daemon had.
struct Merged {
    std::vector<std::string> trackers;
    std::vector<std::string> web_seeds;
    bool metadata = false;
    std::vector<std::pair<std::string, std::string>> ignored;  ///< each URL that is not used, and why
};

/// What a daemon made of one torrent.
struct Added {
    std::string torrent;  ///< as the user named it; added_of() leaves it empty
    std::int64_t id = 0;
    std::string name;
    std::string hash;
    bool duplicate = false;
    std::optional<Merged> merged;  ///< absent if nothing was new, or the daemon does not merge
    std::string refused;           ///< which one it is, and why it is not there; empty: it is
};
/// From the arguments of torrent-add's answer.
Added added_of(const nlohmann::json& answer);
/// Adds them with few requests, however many there are; an answer each.
std::vector<Added> add_torrents(Rpc& client, const std::vector<AddCall>& calls);

}  // namespace shoal::remote
