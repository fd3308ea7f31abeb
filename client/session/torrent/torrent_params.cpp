#include "client/session/torrent/torrent_params.hpp"

#include <algorithm>
#include <cstdint>
#include <libtorrent/torrent_info.hpp>
#include <limits>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "client/metainfo/magnet.hpp"
#include "client/session/disk/disk_io.hpp"
#include "client/session/internals/library_version.hpp"
#include "client/session/torrent/torrent_control.hpp"
#include "common/text/hex.hpp"

namespace shoal::client {
namespace {

/// The manifest's limits were checked by its own parser; these only keep libtorrent from refusing it.
lt::load_torrent_limits no_tighter_limits() {
    lt::load_torrent_limits limits;
    limits.max_buffer_size = 256 << 20;
    limits.max_pieces = 1 << 24;
    limits.max_decode_tokens = 1 << 26;
    internals::allow_all_paths(limits);
    return limits;
}

std::shared_ptr<lt::torrent_info> parse(const TorrentSpec& spec) {
    const lt::span<const char> bytes(spec.manifest.data(), static_cast<std::ptrdiff_t>(spec.manifest.size()));
    try {
        return internals::load_manifest(bytes, no_tighter_limits());
    } catch (const lt::system_error& failure) {
        throw refused(spec, failure.code());
    }
}

/// Files that are not to be called as libtorrent calls them. Of two names that differ only in case it renames
/// the second, which only a file system of other systems needs. Under a name of the user's choice the first
/// element of every path is replaced.
std::map<lt::file_index_t, std::string> renamed(const lt::torrent_info& info, const std::string& name) {
    std::map<lt::file_index_t, std::string> paths;
    const lt::file_storage& files = info.files();
    for (const lt::file_index_t index : files.file_range()) {
        if (files.pad_file_at(index)) continue;
        std::string path = info.orig_files().file_path(index);
        if (const auto slash = path.find('/'); !name.empty())
            path = slash == std::string::npos ? name : name + path.substr(slash);
        if (path != files.file_path(index)) paths[index] = std::move(path);
    }
    return paths;
}

lt::add_torrent_params from_magnet(const std::string& link) {
    const Magnet magnet = parse_magnet(link);
    lt::add_torrent_params params;
    // One of them may be empty, and then stays zero.
    read_hex(magnet.info_hash_v1, {params.info_hashes.v1.begin(), params.info_hashes.v1.end()});
    read_hex(magnet.info_hash_v2, {params.info_hashes.v2.begin(), params.info_hashes.v2.end()});
    params.name = magnet.name;
    params.trackers = magnet.trackers;
    for (std::size_t tier = 0; tier < magnet.trackers.size(); ++tier)
        params.tracker_tiers.push_back(static_cast<int>(tier));
    params.url_seeds = magnet.web_seeds;
    for (const std::string& node : magnet.dht_nodes) params.dht_nodes.push_back(dht_node_of(node));
    return params;
}

lt::add_torrent_params from_manifest(const TorrentSpec& spec) {
    lt::add_torrent_params params;
    const auto seconds = [](std::int64_t time) {
        return static_cast<int>(std::min<std::int64_t>(time, std::numeric_limits<int>::max()));
    };
    params.active_time = seconds(spec.seconds_active);
    params.finished_time = params.seeding_time = seconds(spec.seconds_seeding);
    if (!spec.swarm_state.empty()) params = internals::read_swarm_state(spec.swarm_state);
    params.storage_mode = spec.read_only ? disk::kReadOnly : lt::storage_mode_sparse;
    params.ti = parse(spec);
    params.info_hashes = params.ti->info_hashes();
    params.renamed_files = renamed(*params.ti, spec.name);
    if (!spec.paths.empty()) {
        const std::vector<lt::file_index_t> files = content_files(params.ti->files());
        for (const auto& [number, path] : spec.paths) params.renamed_files[files.at(number)] = path;
    }
    // Without the bits libtorrent would check whatever it finds.
    params.have_pieces.clear();
    params.file_priorities = file_priorities(params.ti->files(), spec.file_choices);
    params.piece_priorities.clear();  // of an earlier choice of files
    params.verified_pieces.clear();
    if (!spec.keeps_blocks) params.unfinished_pieces.clear();
    if (spec.check) return params;
    params.have_pieces.resize(params.ti->num_pieces(), false);
    for (std::size_t piece = 0; piece < spec.have.size(); ++piece) {
        if (spec.have[piece]) params.have_pieces.set_bit(lt::piece_index_t(static_cast<int>(piece)));
    }
    for (const auto& [piece, blocks] : spec.blocks) {
        lt::bitfield held(static_cast<int>(blocks.size()), false);
        for (std::size_t block = 0; block < blocks.size(); ++block)
            if (blocks[block]) held.set_bit(static_cast<int>(block));
        params.unfinished_pieces[lt::piece_index_t(static_cast<int>(piece))] = std::move(held);
    }
    return params;
}

}  // namespace

Error refused(const TorrentSpec& spec, const lt::error_code& error) {
    return {ExitCode::kBadTorrent, spec.label, "rejected by libtorrent: " + error.message()};
}

std::pair<std::string, int> dht_node_of(const std::string& host_and_port) {
    const std::size_t colon = host_and_port.rfind(':');
    std::string host = host_and_port.substr(0, colon);
    if (host.starts_with('[')) host = host.substr(1, host.size() - 2);
    return {std::move(host), std::stoi(host_and_port.substr(colon + 1))};
}

bool tracker_is_enough(const lt::add_torrent_params& params) {
    return params.ti != nullptr && params.ti->num_pieces() == 1 && !params.ti->trackers().empty();
}

lt::add_torrent_params torrent_params(const TorrentSpec& spec) {
    return spec.manifest.empty() ? from_magnet(spec.magnet) : from_manifest(spec);
}

}  // namespace shoal::client
