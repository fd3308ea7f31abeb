#pragma once

#include <memory>
#include <string_view>

#include <libtorrent/fwd.hpp>
#include <libtorrent/torrent_info.hpp>

namespace shoal::client::internals {

/// Returns whether the loaded libtorrent is the very build that this program was compiled against. Another
/// build of the same release may use another Boost, whose classes have other layouts.
bool is_known_build();

/// Keeps libtorrent 2.1 from making WebRTC offers, for which it would contact a STUN server.
void disable_webtorrent(lt::settings_pack& settings);

/// Lifts the limits on paths that libtorrent 2.1 has added.
void allow_all_paths(lt::load_torrent_limits& limits);

/// Loads a manifest with the same piece layers in either version. Throws lt::system_error.
std::shared_ptr<lt::torrent_info> load_manifest(lt::span<const char> bytes,
                                                const lt::load_torrent_limits& limits);

/// Reads the resume data of either version. Returns empty parameters if it is invalid.
lt::add_torrent_params read_swarm_state(std::string_view state);

}  // namespace shoal::client::internals
