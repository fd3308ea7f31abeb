#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace shoal::client {

struct MagnetParameter {
    std::string name;      ///< in lower case, and without a number such as that of "xt.1"
    std::string_view raw;  ///< the value with its escapes; it points into the link
};

/// Splits a magnet link, and ignores the blanks around it. Throws Error (kBadTorrent) for any other text.
std::vector<MagnetParameter> magnet_parameters(std::string_view link);

}  // namespace shoal::client
