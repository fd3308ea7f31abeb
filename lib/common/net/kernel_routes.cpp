#include "common/net/kernel_routes.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cstdint>
#include <fstream>
#include <iterator>
#include <sstream>

namespace shoal {

namespace {

std::vector<std::vector<std::string>> route_rows(const std::string& table) {
    constexpr std::size_t kMinColumns = 10;
    std::vector<std::vector<std::string>> rows;
    std::istringstream lines(table);
    for (std::string line; std::getline(lines, line);) {
        std::istringstream words(line);
        std::vector<std::string> row{std::istream_iterator<std::string>(words), {}};
        if (row.size() >= kMinColumns && row[0] != "Iface") rows.push_back(std::move(row));
    }
    return rows;
}

std::uint32_t route_number(const std::string& digits) {
    std::uint32_t number = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), number, 16);
    return number;
}

std::string route_table(const char* path) {
    std::ostringstream text;
    text << std::ifstream(path).rdbuf();
    return text.str();
}

}  // namespace

std::vector<KernelRoute> parse_routes(const std::string& v4, const std::string& v6) {
    std::vector<KernelRoute> routes;
    const auto add = [&](const std::string& interface, const IpAddress& address, unsigned bits) {
        if (const auto network = IpNetwork::parse(address.to_string() + "/" + std::to_string(bits)))
            routes.push_back({interface, *network, bits});
    };
    for (const auto& row : route_rows(v4))
        add(row[0], IpAddress::v4(std::bit_cast<std::array<std::uint8_t, 4>>(route_number(row[1]))),
            static_cast<unsigned>(std::popcount(route_number(row[7]))));
    for (const auto& row : route_rows(v6)) {
        std::array<std::uint8_t, 16> bytes{};
        if (row[0].size() != 2 * bytes.size()) continue;
        for (std::size_t at = 0; at < bytes.size(); ++at)
            bytes[at] = static_cast<std::uint8_t>(route_number(row[0].substr(2 * at, 2)));
        add(row[9], IpAddress::v6(bytes), route_number(row[1]));
    }
    return routes;
}

bool has_default_route(const std::vector<KernelRoute>& routes, const std::string& interface) {
    return std::ranges::any_of(routes, [&](const KernelRoute& route) {
        return route.prefix_bits == 0 && route.interface == interface;
    });
}

std::vector<KernelRoute> kernel_routes() {
    return parse_routes(route_table("/proc/thread-self/net/route"),
                        route_table("/proc/thread-self/net/ipv6_route"));
}

}  // namespace shoal
