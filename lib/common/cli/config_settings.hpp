#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.hpp"

namespace shoal {

/// A key of a configuration file and its values.
struct ConfigSetting {
    std::size_t line = 0;
    std::string table;  ///< empty above all tables
    std::string key;    ///< empty for the table's header
    std::vector<std::string> values;
    bool is_list = false;
    bool is_boolean = false;
};

/// "FILE:LINE: why: what to do" (kUsage).
struct ConfigError : Error {
    ConfigError(std::string_view file, std::size_t at_line, std::string_view why, std::string_view advice);
    std::size_t line;
};

/// The settings in decoded TOML text, in the order of their lines. Throws ConfigError.
std::vector<ConfigSetting> read_settings(std::string_view text, std::string_view file);

}  // namespace shoal
