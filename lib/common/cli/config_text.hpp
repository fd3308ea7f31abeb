#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// The syntax of configuration files, as far as the TOML library does not cover it. Version 0.1 read them as
/// INI files, and such lines may stand among TOML ones, so each statement is parsed separately.
namespace shoal {

/// A table header, or a key with its value, which may span several lines.
struct ConfigStatement {
    std::size_t line = 0;
    std::string_view text;      ///< without surrounding blanks and a final comment
    std::size_t key_parts = 1;  ///< of its longest dotted key, or anything that looks like one
};

/// Splits decoded text at the line breaks outside of strings and arrays. Lines that begin with ';' are
/// statements of their own.
std::vector<ConfigStatement> split_statements(std::string_view text);

/// The values in what follows the '=' of an INI line. They are separated by commas, or else by blanks, and
/// quotes and brackets are optional. Returns nothing if a quote or a bracket is not closed, and for a
/// no-break space.
std::optional<std::vector<std::string>> ini_values(std::string_view text);

/// Reads "true", "yes", "on", "1" and their opposites as version 0.1 did.
std::optional<bool> ini_flag(std::string_view text);

}  // namespace shoal
