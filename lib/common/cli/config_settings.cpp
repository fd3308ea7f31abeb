#include "common/cli/config_settings.hpp"

#include <fmt/format.h>

#include <set>

#include "common/base/error.hpp"
#include "common/cli/config_text.hpp"
#include "common/cli/toml_library.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"

namespace shoal {
namespace {

constexpr std::size_t kMaxFindingLength = 300;

/// Turns the statements of a file into settings, without regard to the program's options.
class SettingsReader {
  public:
    explicit SettingsReader(ConfigFindings& findings) : findings_(findings) {}

    std::vector<ConfigSetting> read(std::string_view text) && {
        for (const ConfigStatement& statement : split_statements(text)) {
            line_ = statement.line;
            // toml++ recurses once for each part of a key.
            if (statement.key_parts > kMaxKeyBytes) refuse_long_key();
            try {
                read_toml(statement.text);
            } catch (const toml::parse_error& failure) {
                if (!read_ini(statement.text))
                    findings_.refuse(line_ + failure.source().begin.line - 1, failure.description(), kSyntax);
            }
        }
        return std::move(settings_);
    }

  private:
    static constexpr std::string_view kSyntax =
        R"(use TOML syntax, with strings in quotes: key = "text", key = 5, key = true, key = ["a", "b"])";

    static constexpr std::size_t kMaxKeyBytes = 256;

    [[noreturn]] void refuse_long_key() const {
        findings_.refuse(line_, fmt::format("a key is longer than {} bytes", kMaxKeyBytes),
                         "a key is an option's long name");
    }

    void read_toml(std::string_view text) {
        const toml::table root = toml::parse(text);
        if (text.starts_with('[')) return open_table(root);
        for (const auto& [key, node] : root) {
            const toml::table* table = node.as_table();
            if (table == nullptr || !table_.empty()) {
                add_node(table_, key.str(), node, text);
                continue;
            }
            add({line_, std::string(key.str()), "", {}});
            for (const auto& [inner, value] : *table) add_node(key.str(), inner.str(), value, text);
        }
    }

    void open_table(const toml::table& root) {
        table_.clear();
        for (const toml::table* table = &root; table != nullptr && !table->empty();) {
            const auto first = table->cbegin();
            table_ += fmt::format("{}{}", table_.empty() ? "" : ".", first->first.str());
            if (first->second.is_array())
                findings_.warn(line_, "an array of tables is not expected here", "write [NAME]");
            table = first->second.as_table();
        }
        if (equal_ignoring_case(table_, "default")) {
            findings_.warn(line_, "[default] is not a command", "move its keys above the first [table]");
            table_.clear();
        } else {
            add({line_, table_, "", {}});
        }
    }

    void add_node(std::string_view table, std::string_view key, const toml::node& node,
                  std::string_view text) {
        if (key.empty()) findings_.refuse(line_, "a key is empty", kSyntax);
        ConfigSetting setting{line_, std::string(table), std::string(key),
                              {},    node.is_array(),    node.is_boolean()};
        const auto add_value = [&](const toml::node& value) {
            if (const auto* string = value.as_string()) {
                setting.values.push_back(string->get());
            } else if (const auto* integer = value.as_integer()) {
                setting.values.push_back(std::to_string(integer->get()));
            } else if (const auto* number = value.as_floating_point()) {
                setting.values.push_back(fmt::format("{}", number->get()));
            } else if (const auto* flag = value.as_boolean()) {
                setting.values.emplace_back(flag->get() ? "true" : "false");
            } else if (value.is_value() && !text.ends_with(']') && !text.ends_with('}')) {
                findings_.warn(line_, fmt::format("'{}' does not take a TOML date or time", key),
                               "put the value in quotes");
                setting.values.emplace_back(trimmed(text.substr(text.find('=') + 1)));
            } else {
                findings_.refuse(line_, fmt::format("'{}' takes a string or a number", key),
                                 "put strings in \"quotes\"");
            }
        };
        if (const toml::array* list = node.as_array()) {
            for (const toml::node& value : *list) add_value(value);
        } else {
            add_value(node);
        }
        add(std::move(setting));
    }

    /// @return whether the statement has one of the forms that version 0.1 read
    bool read_ini(std::string_view text) {
        if (text.starts_with(';')) {
            findings_.warn(line_, "this comment is not valid TOML", "begin it with '#'");
            return true;
        }
        constexpr std::string_view kKeyCharacters =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.";
        const std::size_t equals = text.find('=');
        std::string_view key = trimmed(text.substr(0, equals));
        if (key.size() > 2 && key.starts_with('"') && key.ends_with('"')) key = key.substr(1, key.size() - 2);
        auto values = ini_values(equals == std::string_view::npos ? "true" : text.substr(equals + 1));
        if (!values || key.empty() || key.ends_with('.') ||
            key.find_first_not_of(kKeyCharacters) != std::string_view::npos)
            return false;
        findings_.warn(line_, fmt::format("the value of '{}' is not valid TOML", key), kSyntax);
        std::string table = table_;
        if (const std::size_t dot = key.find('.'); table.empty() && dot != std::string_view::npos) {
            table = key.substr(0, dot);
            key.remove_prefix(dot + 1);
            add({line_, table, "", {}});
        }
        add({line_, table, std::string(key), std::move(*values)});
        return true;
    }

    /// Consecutive lines with the same key make a list. Other repetitions are refused.
    void add(ConfigSetting setting) {
        if (setting.table.size() > kMaxKeyBytes || setting.key.size() > kMaxKeyBytes) refuse_long_key();
        if (setting.key.empty() || seen_.emplace(setting.table, setting.key).second)
            return settings_.push_back(std::move(setting));
        ConfigSetting& last = settings_.back();
        const std::string why = fmt::format("'{}' is repeated", setting.key);
        constexpr std::string_view kAdvice = R"(set it only once, with multiple values as ["a", "b"])";
        if (last.table != setting.table || last.key != setting.key) findings_.refuse(line_, why, kAdvice);
        findings_.warn(line_, why, kAdvice);
        last.values.insert(last.values.end(), setting.values.begin(), setting.values.end());
    }

    ConfigFindings& findings_;
    std::vector<ConfigSetting> settings_;
    std::set<std::pair<std::string, std::string>> seen_;
    std::string table_;
    std::size_t line_ = 0;
};

}  // namespace

std::string ConfigFindings::place(std::size_t line) const {
    return fmt::format("{}:{}", file_, line);
}

void ConfigFindings::refuse(std::size_t line, std::string_view why, std::string_view advice) const {
    throw Error(ExitCode::kUsage, place(line), printable(why, kMaxFindingLength), advice);
}

void ConfigFindings::warn(std::size_t line, std::string_view why, std::string_view advice) {
    constexpr std::size_t kMaxWarnings = 50;
    if (warnings_.size() < kMaxWarnings)
        warnings_.push_back(
            fmt::format("{}: {}: {}", place(line), printable(why, kMaxFindingLength), advice));
}

std::vector<ConfigSetting> read_settings(std::string_view text, ConfigFindings& findings) {
    return SettingsReader(findings).read(text);
}

}  // namespace shoal
