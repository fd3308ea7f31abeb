#pragma once

#include <libtorrent/session.hpp>
#include <libtorrent/session_params.hpp>
#include <libtorrent/settings_pack.hpp>
#include <utility>

namespace shoal::client {

/// Where libtorrent is built with its deprecated setting `ssl_listen`, a new session opens its TLS ports but
/// removes them from its settings. It would close them at the next change of an address, so they are set
/// again.
inline libtorrent::session start_session(libtorrent::session_params params) {
    using Settings = libtorrent::settings_pack;
    Settings ports;
    ports.set_str(Settings::listen_interfaces, params.settings.get_str(Settings::listen_interfaces));
    libtorrent::session session(std::move(params));
    session.apply_settings(std::move(ports));
    return session;
}

}  // namespace shoal::client
