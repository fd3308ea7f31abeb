#include "common/text/hex.hpp"

#include <boost/algorithm/hex.hpp>

namespace shoal {

std::string hex(std::string_view bytes) {
    std::string text(2 * bytes.size(), '\0');
    boost::algorithm::hex_lower(bytes.begin(), bytes.end(), text.begin());
    return text;
}

bool read_hex(std::string_view digits, std::span<std::uint8_t> bytes) try {
    if (digits.size() != 2 * bytes.size()) return false;
    boost::algorithm::unhex(digits.begin(), digits.end(), bytes.begin());
    return true;
} catch (const boost::algorithm::hex_decode_error&) {
    return false;
}

}  // namespace shoal
