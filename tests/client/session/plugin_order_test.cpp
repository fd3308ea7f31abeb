#include <gmock/gmock.h>

#include <future>

#include <boost/core/demangle.hpp>
#include <libtorrent/peer_connection_handle.hpp>

#include "client/session/internals/native_types.hpp"
#include "client/session/sessions.hpp"
#include "client/swarm/draft_hooks.hpp"
#include "tests/client/session/loopback_swarm.hpp"

namespace shoal::client {

namespace {

struct PluginNames {
    std::string of_torrent;
    std::string of_peer;
};

/// Records the plugins that precede it, one on each line.
struct LastPlugin : lt::torrent_plugin {
    static std::string names_of(const auto& plugins) {
        std::string names;
        for (const auto& pointer : plugins) {
            const auto& plugin = *pointer;
            names += boost::core::demangle(typeid(plugin).name()) + "\n";
        }
        return names;
    }

    std::shared_ptr<lt::peer_plugin> new_connection(const lt::peer_connection_handle& peer) override {
        if (!std::exchange(has_recorded, true))
            recorded.set_value({names_of(peer.associated_torrent().native_handle()->m_extensions),
                                names_of(peer.native_handle()->m_extensions)});
        return nullptr;
    }

    bool has_recorded = false;
    std::promise<PluginNames> recorded;
};

/// The plugins of the first connection that a member of a fleet makes.
/// @param more_info  entries of the info dictionary; none: it has only a magnet link
PluginNames plugins_for(const std::optional<lt::entry::dictionary_type>& more_info) {
    const LoopbackContent content(2);
    const LoopbackHost other(2);
    SessionProfile profile;
    profile.listen = {Endpoint::parse("127.0.0.1:0").value()};
    profile.zone = "rack";
    profile.network_threads = 1;
    profile.membership = [] { return Membership{.peer_keys = {"key"}, .admitted = {}, .announce_url = {}}; };
    Sessions sessions(profile, std::make_shared<std::atomic<bool>>());
    const auto last = std::make_shared<LastPlugin>();
    auto names = last->recorded.get_future();
    sessions.main().add_extension([last](const lt::torrent_handle&, lt::client_data_t) { return last; });

    lt::add_torrent_params add;
    if (more_info) {
        lt::entry manifest;
        manifest["announce"] = "http://127.0.0.1:1/announce";
        manifest["info"] = lt::bdecode(content.info().info_section());
        for (const auto& [key, value] : *more_info) manifest["info"][key] = value;
        std::vector<char> bytes;
        lt::bencode(std::back_inserter(bytes), manifest);
        add.ti = std::make_shared<lt::torrent_info>(bytes, lt::from_span);
    } else {
        add.info_hashes = content.info().info_hashes();
    }
    add.save_path = content.folder_for(1, false).string();
    add.flags &= ~(lt::torrent_flags::auto_managed | lt::torrent_flags::paused);
    add.peers = {other.endpoint()};
    sessions.main().add_torrent(add);
    return names.get();
}

using testing::ContainsRegex;

TEST(PluginOrder, MembershipAndTheLimitPrecedeTheMetadataExchange) {
    EXPECT_THAT(plugins_for(std::nullopt).of_peer,
                ContainsRegex("^[^\n]*CheckedPeer\n.*MetadataSender.*ut_metadata"));
}

TEST(PluginOrder, OfAnOrdinaryDownload) {
    const PluginNames names = plugins_for(lt::entry::dictionary_type());
    EXPECT_THAT(names.of_peer, ContainsRegex("^[^\n]*CheckedPeer\n"));
    EXPECT_THAT(names.of_torrent, ContainsRegex("DialNow.*FastPaths"));
}

}  // namespace

}  // namespace shoal::client
