#include "common/cli/config_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "common/cli/toml_library.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"

namespace shoal {
namespace {

constexpr std::size_t kMaxFindingLength = 300;
constexpr std::string_view kTomlSyntax =
    R"(use TOML syntax, with strings in quotes: key = "text", key = 5, key = true, key = ["a", "b"])";

toml::table parse_toml(std::string_view text, std::string_view file) try {
    // toml++ recurses once for each part of a dotted key.
    constexpr std::ptrdiff_t kMaxDots = 4000;
    std::size_t number = 0;
    for (const std::string_view line : split_at(text, '\n'))
        if (++number; std::ranges::count(line, '.') > kMaxDots)
            throw ConfigError(file, number, fmt::format("the line has more than {} dots", kMaxDots),
                              "write a long list on several lines");
    return toml::parse(text);
} catch (const toml::parse_error& failure) {
    throw ConfigError(file, failure.source().begin.line, failure.description(), kTomlSyntax);
}

std::optional<std::string> scalar_text(const toml::node& value) {
    if (const auto* string = value.as_string()) return string->get();
    if (const auto* integer = value.as_integer()) return std::to_string(integer->get());
    if (const auto* number = value.as_floating_point()) return fmt::format("{}", number->get());
    if (const auto* flag = value.as_boolean()) return flag->get() ? "true" : "false";
    return std::nullopt;
}

void add_settings(const toml::table& table, const std::string& name, std::string_view file,
                  std::vector<ConfigSetting>& settings) {
    for (const auto& [key, node] : table) {
        const std::size_t line = key.source().begin.line;
        if (key.empty()) throw ConfigError(file, line, "a key is empty", kTomlSyntax);
        if (constexpr std::size_t kMaxBytes = 256; std::max(name.size(), key.length()) > kMaxBytes)
            throw ConfigError(file, line, fmt::format("a key is longer than {} bytes", kMaxBytes),
                              "a key is an option's long name");
        if (const toml::table* inner = node.as_table()) {
            const std::string path = fmt::format("{}{}{}", name, name.empty() ? "" : ".", key.str());
            // [a.b] does not declare [a].
            if (!inner->is_homogeneous(toml::node_type::table)) settings.push_back({line, path, "", {}});
            add_settings(*inner, path, file, settings);
            continue;
        }
        ConfigSetting setting{line, name, std::string(key.str()), {}, node.is_array(), node.is_boolean()};
        const auto add_value = [&](const toml::node& value) {
            const std::optional<std::string> text = scalar_text(value);
            if (!text)
                throw ConfigError(file, line, fmt::format("'{}' takes a string or a number", setting.key),
                                  "put strings in \"quotes\"");
            setting.values.push_back(*text);
        };
        if (const toml::array* list = node.as_array())
            for (const toml::node& value : *list) add_value(value);
        else
            add_value(node);
        settings.push_back(std::move(setting));
    }
}

}  // namespace

ConfigError::ConfigError(std::string_view file, std::size_t at_line, std::string_view why,
                         std::string_view advice)
    : Error(ExitCode::kUsage, fmt::format("{}:{}", file, at_line), printable(why, kMaxFindingLength), advice),
      line(at_line) {}

std::vector<ConfigSetting> read_settings(std::string_view text, std::string_view file) {
    std::vector<ConfigSetting> settings;
    add_settings(parse_toml(text, file), "", file, settings);
    std::ranges::stable_sort(settings, {}, &ConfigSetting::line);
    return settings;
}

}  // namespace shoal
