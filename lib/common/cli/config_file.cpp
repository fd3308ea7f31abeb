#include "common/cli/config_file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <istream>
#include <set>

#include "common/base/error.hpp"
#include "common/cli/config_settings.hpp"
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
    return std::ranges::contains(keys, key);
}

bool environment_sets(const CLI::Option& option) {
    const char* value = option.get_envname().empty() ? nullptr : std::getenv(option.get_envname().c_str());
    return value != nullptr && *value != '\0';
}

bool is_flag(const CLI::Option& option) {
    return option.get_items_expected_max() == 0;
}

/// Sets the options that the settings name.
class OptionSetter {
  public:
    OptionSetter(CLI::App& program, Places& places, std::string file)
        : program_(program), places_(places), file_(std::move(file)) {}

    void apply(const ConfigSetting& setting) {
        CLI::App* app =
            setting.table.empty() ? &owner_of(setting.key) : find_command(program_, setting.table);
        if (app != nullptr && !setting.key.empty()) set_option(*app, setting);
        if (app == nullptr && setting.key.empty()) unknown_table(setting);
    }

  private:
    [[noreturn]] void refuse(const ConfigSetting& setting, std::string_view why,
                             std::string_view advice) const {
        throw ConfigError(file_, setting.line, why, advice);
    }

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
            refuse(setting, fmt::format("there is no table '{}'", setting.table),
                   "move its keys to the top level");
        const auto meant = nearest(setting.table, names);
        refuse(setting, fmt::format("there is no command '{}'", setting.table),
               meant ? fmt::format("did you mean [{}]?", *meant)
                     : fmt::format("the tables are [{}]", fmt::join(names, "], [")));
    }

    void set_option(CLI::App& app, const ConfigSetting& setting) {
        CLI::Option* option = app.get_option_no_throw("--" + setting.key);
        if (option == nullptr)
            refuse(setting, fmt::format("there is no option '{}'", setting.key), advice(app, setting.key));
        if (!seen_.insert(option).second)
            refuse(setting, fmt::format("'{}' is repeated", setting.key), "set it only once");
        if (!option->get_configurable())
            refuse(setting, fmt::format("'{}' cannot be set in a file", setting.key),
                   "pass it on the command line");
        check_type(*option, setting);
        if (option->count() > 0 || environment_sets(*option)) return;
        try {
            option->add_result(setting.values);
            option->run_callback();
        } catch (const CLI::ParseError& failure) {
            refuse(setting, failure.what(), {});
        }
        if ((&app == &program_ || app.parsed()) && !option->get_lnames().empty())
            places_["--" + option->get_lnames().front()] = fmt::format("{}:{}", file_, setting.line);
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

    void check_type(const CLI::Option& option, const ConfigSetting& setting) const {
        const auto require = [&](bool is_right, std::string_view why, std::string_view advice) {
            if (!is_right) refuse(setting, fmt::format("'{}' {}", setting.key, why), advice);
        };
        if (is_flag(option))
            return require(setting.is_boolean, "takes a boolean", "write true or false, without quotes");
        // An empty value would leave the default, which for a restriction is to admit everyone.
        const auto is_blank = [](const std::string& one) { return trimmed(one).empty(); };
        require(!setting.values.empty() && std::ranges::none_of(setting.values, is_blank), "is empty",
                "give it a value, or remove the line");
        require(!setting.is_boolean, "takes a string or a number", "put strings in \"quotes\"");
        require(!setting.is_list || option.get_items_expected_max() > 1, "takes one value",
                "remove the brackets");
    }

    CLI::App& program_;
    std::set<const CLI::Option*> seen_;
    Places& places_;
    std::string file_;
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
    OptionSetter setter(app_, places_, file);
    for (const ConfigSetting& setting : read_settings(decode_text(bytes, file), file)) setter.apply(setting);
    return {};
}

std::string ConfigFile::place_of(std::string_view message) const {
    const auto place = places_.find(message.substr(0, message.find_first_of(": =,")));
    return place == places_.end() ? std::string() : place->second;
}

}  // namespace shoal
