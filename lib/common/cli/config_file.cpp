#include "common/cli/config_file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <istream>
#include <optional>
#include <set>

#include "common/base/error.hpp"
#include "common/cli/config_settings.hpp"
#include "common/cli/config_text.hpp"
#include "common/posix/text_file.hpp"
#include "common/text/nearest.hpp"
#include "common/text/text.hpp"

namespace shoal {
namespace {

using Places = std::map<std::string, std::string, std::less<>>;

std::vector<CLI::App*> commands_of(CLI::App& app) {
    return app.get_subcommands([](CLI::App*) { return true; });
}

CLI::App* find_command(CLI::App& app, const std::string& name) {
    for (CLI::App* command : commands_of(app)) {
        if (command->get_name() == name) return command;
    }
    return nullptr;
}

/// What a file may set.
std::vector<std::string> keys_of(const CLI::App& app) {
    std::vector<std::string> keys;
    for (const CLI::Option* option : app.get_options()) {
        if (!option->get_configurable()) continue;
        keys.insert(keys.end(), option->get_lnames().begin(), option->get_lnames().end());
    }
    return keys;
}

bool has_key(const CLI::App& app, const std::string& key) {
    const std::vector<std::string> keys = keys_of(app);
    return std::find(keys.begin(), keys.end(), key) != keys.end();
}

bool environment_sets(const CLI::Option& option) {
    const char* value = option.get_envname().empty() ? nullptr : std::getenv(option.get_envname().c_str());
    return value != nullptr && *value != '\0';
}

bool is_flag(const CLI::Option& option) {
    return option.get_items_expected_max() == 0;
}

/// One file could serve both shoal and torrentgen in version 0.1.
bool is_table_of_a_program(std::string_view name) {
    constexpr std::string_view kTables =
        " create edit magnet show verify get seed share daemon dht-node doctor add list status pause resume"
        " remove limit top ";
    return kTables.find(fmt::format(" {} ", name)) != std::string_view::npos;
}

/// Sets the options that the settings name.
class OptionSetter {
  public:
    OptionSetter(CLI::App& program, Places& places, ConfigFindings& findings)
        : program_(program), places_(places), findings_(findings) {}

    void apply(const ConfigSetting& setting) {
        CLI::App* app =
            setting.table.empty() ? &owner_of(setting.key) : find_command(program_, setting.table);
        if (app != nullptr && !setting.key.empty()) set_option(*app, setting);
        if (app == nullptr && setting.key.empty()) unknown_table(setting);
    }

  private:
    /// For a key above all tables.
    [[nodiscard]] CLI::App& owner_of(const std::string& key) const {
        const std::vector<CLI::App*> running = program_.get_subcommands();
        return running.empty() || program_.get_option_no_throw("--" + key) != nullptr ? program_
                                                                                      : *running.front();
    }

    void unknown_table(const ConfigSetting& setting) {
        std::vector<std::string> names;
        for (const CLI::App* one : commands_of(program_)) names.push_back(one->get_name());
        if (names.empty())
            findings_.refuse(setting.line, fmt::format("there is no table '{}'", setting.table),
                             "move its keys to the top level");
        if (is_table_of_a_program(setting.table))
            return findings_.warn(
                setting.line, fmt::format("[{}] belongs to another program, so it is ignored", setting.table),
                "give each program its own file");
        const auto meant = nearest(setting.table, names);
        findings_.refuse(setting.line, fmt::format("there is no command '{}'", setting.table),
                         meant ? fmt::format("did you mean [{}]?", *meant)
                               : fmt::format("the tables are [{}]", fmt::join(names, "], [")));
    }

    CLI::Option* find_option(CLI::App& app, const ConfigSetting& setting) {
        if (CLI::Option* option = app.get_option_no_throw("--" + setting.key)) return option;
        CLI::Option* option =
            app.get_option_no_throw(setting.key.size() == 1 ? "-" + setting.key : setting.key);
        if (option == nullptr)
            findings_.refuse(setting.line, fmt::format("there is no option '{}'", setting.key),
                             advice(app, setting.key));
        findings_.warn(setting.line, fmt::format("'{}' is not the long name of an option", setting.key),
                       option->get_lnames().empty()
                           ? "pass it on the command line"
                           : fmt::format("write '{}'", option->get_lnames().front()));
        return option;
    }

    void set_option(CLI::App& app, const ConfigSetting& setting) {
        CLI::Option* option = find_option(app, setting);
        if (!seen_.insert(option).second)
            findings_.refuse(setting.line, fmt::format("'{}' is repeated", setting.key), "set it only once");
        if (!option->get_configurable())
            findings_.refuse(setting.line, fmt::format("'{}' cannot be set in a file", setting.key),
                             "pass it on the command line");
        const std::vector<std::string> values =
            is_flag(*option) ? flag_of(setting) : values_of(*option, setting);
        if (option->count() > 0 || environment_sets(*option)) return;
        try {
            option->add_result(values);
            option->run_callback();
        } catch (const CLI::ParseError& failure) {
            findings_.refuse(setting.line, failure.what(), {});
        }
        if ((&app == &program_ || app.parsed()) && !option->get_lnames().empty())
            places_["--" + option->get_lnames().front()] = findings_.place(setting.line);
    }

    /// Advice for a key that `app` does not know: where it belongs, or what was meant.
    std::string advice(CLI::App& app, const std::string& key) const {
        if (has_key(program_, key)) return "move it above the first [table]";
        std::vector<std::string> tables;
        for (CLI::App* command : commands_of(program_)) {
            if (!has_key(*command, key)) continue;
            if (command->parsed()) return fmt::format("move it to the table [{}]", command->get_name());
            tables.push_back(command->get_name());
        }
        if (!tables.empty()) return fmt::format("move it to the table [{}]", fmt::join(tables, "] or ["));
        if (const auto meant = nearest(key, keys_of(app))) return fmt::format("did you mean '{}'?", *meant);
        return "a key is an option's long name without the leading dashes; see --help";
    }

    std::vector<std::string> flag_of(const ConfigSetting& setting) {
        const std::optional<bool> on =
            setting.values.size() == 1 ? ini_flag(setting.values.front()) : std::nullopt;
        const std::string why = fmt::format("'{}' takes a boolean", setting.key);
        constexpr std::string_view kAdvice = "write true or false, without quotes";
        if (!on) findings_.refuse(setting.line, why, kAdvice);
        if (!setting.is_boolean) findings_.warn(setting.line, why, kAdvice);
        return {*on ? "true" : "false"};
    }

    std::vector<std::string> values_of(const CLI::Option& option, const ConfigSetting& setting) {
        // An empty value would leave the default, which for a restriction is to admit everyone.
        if (setting.values.empty() ||
            std::ranges::any_of(setting.values, [](const std::string& one) { return trimmed(one).empty(); }))
            findings_.refuse(setting.line, fmt::format("'{}' is empty", setting.key),
                             "give it a value, or remove the line");
        if (setting.is_boolean)
            findings_.warn(setting.line, fmt::format("'{}' takes a string or a number", setting.key),
                           "put strings in \"quotes\"");
        if (option.get_items_expected_max() > 1) return setting.values;
        const std::string why = fmt::format("'{}' takes one value", setting.key);
        const std::string_view advice =
            setting.is_list ? "remove the brackets" : "set it only once, and put strings in \"quotes\"";
        if (setting.values.size() > 1) findings_.refuse(setting.line, why, advice);
        if (setting.is_list) findings_.warn(setting.line, why, advice);
        return setting.values;
    }

    CLI::App& program_;
    std::set<const CLI::Option*> seen_;
    Places& places_;
    ConfigFindings& findings_;
};

}  // namespace

std::vector<CLI::ConfigItem> ConfigFile::from_config(std::istream& input) const {
    const auto file = app_.get_config_ptr()->as<std::string>();
    constexpr std::size_t kMaxBytes = 1U << 20U;
    std::string bytes(kMaxBytes + 1, '\0');
    input.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
    bytes.resize(static_cast<std::size_t>(input.gcount()));
    if (input.bad()) throw file_error(file, EIO);
    if (bytes.size() > kMaxBytes)
        throw Error(ExitCode::kUsage, file, "the file is larger than 1 MiB", "check the path");
    places_.clear();
    warnings_.clear();
    ConfigFindings findings(file, warnings_);
    OptionSetter setter(app_, places_, findings);
    for (const ConfigSetting& setting : read_settings(decode_text(bytes, file), findings))
        setter.apply(setting);
    return {};
}

std::string ConfigFile::place_of(std::string_view message) const {
    const auto place = places_.find(message.substr(0, message.find_first_of(": =,")));
    return place == places_.end() ? std::string() : place->second;
}

}  // namespace shoal
