#include "client/session/items/dht_items.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <iterator>
#include <libtorrent/alert_types.hpp>
#include <libtorrent/bdecode.hpp>
#include <libtorrent/bencode.hpp>
#include <libtorrent/entry.hpp>
#include <libtorrent/session.hpp>
#include <string_view>

#include "common/base/error.hpp"
#include "common/text/bencode_writer.hpp"

namespace shoal::client {
namespace {

template <std::size_t kSize>
std::array<char, kSize> bytes_of(const lt::bdecode_node& item, const char* name) {
    const lt::string_view value = item.dict_find_string_value(name);
    if (value.size() != kSize) throw Error(ExitCode::kFailed, "DHT item", "is not a valid BEP 44 item");
    std::array<char, kSize> bytes{};
    std::copy(value.begin(), value.end(), bytes.begin());
    return bytes;
}

}  // namespace

void put_item(lt::session& session, const std::string& bytes) {
    lt::error_code error;
    const lt::bdecode_node item = lt::bdecode(bytes, error);
    const lt::bdecode_node found =
        error || item.type() != lt::bdecode_node::dict_t ? lt::bdecode_node() : item.dict_find("v");
    if (!found) throw Error(ExitCode::kFailed, "DHT item", "is not a valid BEP 44 item");
    lt::entry value;
    value = found;
    const auto key = bytes_of<32>(item, "k");
    const auto signature = bytes_of<64>(item, "sig");
    const std::int64_t sequence = item.dict_find_int_value("seq");
    session.dht_put_item(
        key,
        [value, signature, sequence](lt::entry& there, std::array<char, 64>& its_signature,
                                     std::int64_t& its_sequence, const std::string&) {
            if (its_sequence >= sequence) return;
            there = value;
            its_signature = signature;
            its_sequence = sequence;
        },
        std::string(item.dict_find_string_value("salt")));
}

std::optional<std::string> item_of(const lt::dht_mutable_item_alert& alert) {
    if (alert.item.type() == lt::entry::undefined_t) return std::nullopt;
    std::string value;
    lt::bencode(std::back_inserter(value), alert.item);
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    out.entry("k", std::string_view(alert.key.data(), alert.key.size()));
    out.entry("salt", alert.salt);
    out.entry("seq", alert.seq);
    out.entry("sig", std::string_view(alert.signature.data(), alert.signature.size()));
    out.key("v");
    out.raw(value);
    out.end();
    return bytes;
}

}  // namespace shoal::client
