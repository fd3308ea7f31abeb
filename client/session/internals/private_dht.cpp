#include "client/session/internals/private_dht.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <libtorrent/aux_/session_impl.hpp>
#include <libtorrent/kademlia/dht_tracker.hpp>
#include <libtorrent/session_handle.hpp>

namespace shoal::client::internals {
namespace lt = libtorrent;

namespace {

constexpr std::uint16_t kUnknownRtt = 0xffff;

/// The library does not export ip_set::erase(). The set has an address once for each of its nodes.
void forget_address(lt::dht::ip_set& set, const lt::address& address) {
    if (address.is_v6())
        set.m_ip6s.extract(address.to_v6().to_bytes());
    else
        set.m_ip4s.extract(address.to_v4().to_bytes());
}

/// Replies name only confirmed nodes. One that has answered has a round-trip time, and the sender gets one.
void confirm_only_first_hand(lt::dht::node_entry& node, const lt::udp::endpoint& sender) {
    constexpr std::uint16_t kAssumedRtt = 10;  // ms
    constexpr std::uint8_t kUnconfirmed = 0xff;
    if (node.rtt != kUnknownRtt) return;
    const bool is_sender = node.ep() == sender;
    node.timeout_count = is_sender ? 0 : kUnconfirmed;
    if (is_sender) node.rtt = kAssumedRtt;
}

/// It grows with the round trips, which include the backlog of an overloaded host.
std::chrono::milliseconds query_timeout(const lt::dht::routing_table& table) {
    std::uint16_t slowest = 0;
    for (const lt::dht::routing_table_node& bucket : table.m_buckets)
        for (const lt::dht::node_entry& node : bucket.live_nodes)
            if (node.confirmed() && node.rtt != kUnknownRtt) slowest = std::max(slowest, node.rtt);
    return std::chrono::seconds(1) + 4 * std::chrono::milliseconds(slowest);
}

class PrivateDht : public lt::plugin {
  public:
    lt::feature_flags_t implemented_features() override { return dht_request_feature | tick_feature; }
    void added(const lt::session_handle& session) override { session_ = session.native_handle().get(); }

    /// libtorrent has checked the sender's ID and listed it, and writes its reply after this call.
    bool on_dht_request(lt::string_view, const lt::udp::endpoint& sender, const lt::bdecode_node& message,
                        lt::entry&) override {
        const lt::dht::node_id id(message.dict_find_dict("a").dict_find_string("id").string_ptr());
        for (auto& [socket, node] : session_->m_dht->m_nodes) {
            lt::dht::routing_table& table = node.dht.m_table;
            for (lt::dht::routing_table_node& bucket : table.m_buckets) {
                for (lt::dht::bucket_t* nodes : {&bucket.live_nodes, &bucket.replacements}) {
                    std::size_t old = std::erase_if(
                        *nodes, [&](const auto& one) { return one.ep() == sender && one.id != id; });
                    for (; old > 0; --old) forget_address(table.m_ips, sender.address());
                    for (lt::dht::node_entry& one : *nodes) confirm_only_first_hand(one, sender);
                }
            }
        }
        return false;
    }

    void on_tick() override {
        constexpr std::chrono::seconds kLibraryTimeout{15};
        if (!session_->m_dht) return;
        const lt::time_point now = lt::clock_type::now();
        for (auto& [socket, node] : session_->m_dht->m_nodes) {
            const lt::time_point overdue = now - query_timeout(node.dht.m_table);
            for (auto& [transaction, query] : node.dht.m_rpc.m_transactions)
                if (query->m_sent < overdue) query->m_sent = now - kLibraryTimeout;
        }
    }

  private:
    lt::aux::session_impl* session_ = nullptr;  ///< owns this plugin
};

}  // namespace

std::shared_ptr<lt::plugin> private_dht_plugin() {
    return std::make_shared<PrivateDht>();
}

}  // namespace shoal::client::internals
