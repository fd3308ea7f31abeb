#include "client/session/discovery/lsd_message.hpp"

#include <fmt/format.h>

#include "common/text/hex.hpp"
#include "common/text/text.hpp"

namespace shoal::client {

Endpoint lsd_group(bool v6) {
    return Endpoint::parse(v6 ? "[ff15::efc0:988f]:6771" : "239.192.152.143:6771").value();
}

std::string encode_lsd(const LsdMessage& message, bool v6) {
    std::string packet = fmt::format("BT-SEARCH * HTTP/1.1\r\nHost: {}\r\nPort: {}\r\n",
                                     lsd_group(v6).to_string(), message.port);
    for (const auto& hash : message.info_hashes)
        packet += "Infohash: " + hex(std::string(hash.begin(), hash.end())) + "\r\n";
    return packet + "cookie: " + message.cookie + "\r\n\r\n\r\n";
}

std::optional<LsdMessage> parse_lsd(std::string_view packet) {
    if (packet.size() > LsdMessage::kMaxBytes) return std::nullopt;
    if (!lower_case(take_until(packet, '\n')).starts_with("bt-search ")) return std::nullopt;
    LsdMessage message;
    while (true) {
        std::string_view line = trimmed(take_until(packet, '\n'));
        if (line.empty()) break;
        const std::string name = lower_case(take_until(line, ':'));
        const std::string_view value = trimmed(line);
        if (name == "port") message.port = parse_port(value).value_or(0);
        if (name == "cookie") message.cookie = value;
        if (name != "infohash") continue;
        if (const auto hash = from_hex<20>(value)) message.info_hashes.push_back(*hash);
    }
    if (message.port == 0 || message.info_hashes.empty()) return std::nullopt;
    return message;
}

}  // namespace shoal::client
