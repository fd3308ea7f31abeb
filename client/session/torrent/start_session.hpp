#pragma once

#include <libtorrent/session.hpp>
#include <libtorrent/session_params.hpp>
#include <libtorrent/settings_pack.hpp>
#include <string>
#include <utility>

namespace shoal::client {

/// Where libtorrent is built with its deprecated setting `ssl_listen`, a new session removes its TLS ports
/// from its settings, and would close them at the next change. So they are opened after the start.
inline libtorrent::session start_session(libtorrent::session_params params) {
    using Settings = libtorrent::settings_pack;
    const std::string interfaces = params.settings.get_str(Settings::listen_interfaces);
    if (!interfaces.ends_with('s')) return libtorrent::session(std::move(params));
    params.settings.set_str(Settings::listen_interfaces, "");
    libtorrent::session session(std::move(params));
    Settings ports;
    ports.set_str(Settings::listen_interfaces, interfaces);
    session.apply_settings(std::move(ports));
    return session;
}

}  // namespace shoal::client
