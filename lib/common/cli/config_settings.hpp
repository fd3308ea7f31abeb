#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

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

/// Reports what is wrong in a configuration file, as "FILE:LINE: why: what to do".
class ConfigFindings {
  public:
    ConfigFindings(std::string file, std::vector<std::string>& warnings)
        : file_(std::move(file)), warnings_(warnings) {}

    [[nodiscard]] std::string place(std::size_t line) const;
    /// Throws Error (kUsage).
    [[noreturn]] void refuse(std::size_t line, std::string_view why, std::string_view advice) const;
    void warn(std::size_t line, std::string_view why, std::string_view advice);

  private:
    std::string file_;
    std::vector<std::string>& warnings_;
};

/// The settings in decoded text, in their order. It is TOML; the INI forms of version 0.1 cause warnings.
std::vector<ConfigSetting> read_settings(std::string_view text, ConfigFindings& findings);

}  // namespace shoal
