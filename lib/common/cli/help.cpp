#include "common/cli/help.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <map>
#include <memory>
#include <sstream>

#include "common/cli/environment.hpp"
#include "common/text/display_width.hpp"
#include "common/text/nearest.hpp"

namespace shoal {
namespace {

constexpr std::size_t kMargin = 2;
constexpr std::size_t kWidestNames = 30;

/// Words of `text` in lines of at most `width` columns; line breaks stay.
std::vector<std::string> wrapped(const std::string& text, std::size_t width) {
    std::vector<std::string> lines;
    std::istringstream paragraphs(text);
    for (std::string paragraph; std::getline(paragraphs, paragraph);) {
        std::string line;
        std::istringstream words(paragraph);
        for (std::string word; words >> word;) {
            if (!line.empty() && display_width(line) + 1 + display_width(word) > width) {
                lines.push_back(line);
                line.clear();
            }
            line += (line.empty() ? "" : " ") + word;
        }
        lines.push_back(line);
    }
    return lines;
}

/// The first clause of an option's description.
std::string brief(const std::string& help) {
    std::size_t end = help.size();
    for (const char* mark : {"; ", ". ", ": ", " (", ", again for "}) end = std::min(end, help.find(mark));
    return help.substr(0, end);
}

std::string value_of(const OptionDoc& option) {
    return option.value.empty() ? "" : " " + option.value;
}

std::string argument_of(const OptionDoc& positional) {
    std::string name = positional.names.front();
    std::transform(name.begin(), name.end(), name.begin(),
                   [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
    if (positional.repeatable) name += "...";
    return name;
}

/// The names that --help shows: the short one, the first long one and its negation.
std::vector<std::string> main_names(const OptionDoc& option) {
    std::vector<std::string> names;
    for (const std::string& name : option.names)
        if (names.empty() || !names.back().starts_with("--") || name == "--no-" + names.back().substr(2))
            names.push_back(name);
    return names;
}

/// "-o, --output DIR", with every name or with the main ones.
std::string names_of(const OptionDoc& option, bool every) {
    const std::vector<std::string> names = every ? option.names : main_names(option);
    const std::string indent = names.front().starts_with("--") ? "    " : "";  // below the short names
    return indent + fmt::format("{}", fmt::join(names, ", ")) + value_of(option);
}

struct Row {
    std::string names;
    std::string help;
    std::string heading{};  ///< of the group that begins with this row
};

/// Two columns; names that are too long get a line of their own.
std::string rows_text(const std::vector<Row>& rows) {
    std::size_t width = 0;
    for (const Row& row : rows)
        if (row.names.size() <= kWidestNames) width = std::max(width, row.names.size());
    const std::size_t help_at = kMargin + width + kMargin;
    std::string text;
    for (const Row& row : rows) {
        if (!row.heading.empty()) text += (text.empty() ? "" : "\n") + row.heading + ":\n";
        std::string line = std::string(kMargin, ' ') + row.names;
        if (row.names.size() > width && !row.help.empty()) {
            text += line + "\n";
            line.clear();
        }
        for (const std::string& part : wrapped(row.help, kHelpColumns - help_at)) {
            line.resize(std::max(line.size(), help_at), ' ');
            text += line + part + "\n";
            line.clear();
        }
        if (!line.empty()) text += line + "\n";
    }
    return text;
}

std::string with_default(std::string help, const OptionDoc& option) {
    if (!option.default_value.empty()) help += " [" + option.default_value + "]";
    return help;
}

std::vector<Row> argument_rows(const CommandDoc& command, bool full) {
    std::vector<Row> rows;
    for (const OptionDoc& one : command.positionals)
        rows.push_back({argument_of(one), full ? one.help : brief(one.help)});
    return rows;
}

std::string usage(const CommandDoc& command) {
    std::string text = "Usage: " + command.full_name();
    if (!command.commands.empty()) text += " COMMAND";
    text += " [OPTION]...";
    for (const OptionDoc& one : command.positionals)
        text += one.required ? " " + argument_of(one) : " [" + argument_of(one) + "]";
    return text + "\n";
}

/// In the order in which they were added, with a heading where the group changes.
std::vector<Row> command_rows(const CommandDoc& command) {
    std::vector<Row> rows;
    std::string group;
    for (const CommandDoc& one : command.commands) {
        std::vector<std::string> names{one.name};
        names.insert(names.end(), one.aliases.begin(), one.aliases.end());
        rows.push_back({fmt::format("{}", fmt::join(names, ", ")), one.description,
                        one.group == group ? "" : one.group});
        group = one.group;
    }
    return rows;
}

std::string paragraph(const std::string& text) {
    return fmt::format("{}\n", fmt::join(wrapped(text, kHelpColumns), "\n"));
}

bool is_of_every_command(const OptionDoc& option) {
    return option.names.back() == "--help" || option.names.back() == "--help-all";
}

std::string notes_and_examples(const CommandDoc& command) {
    std::string text = command.footer;
    while (!text.empty() && text.back() == '\n') text.pop_back();
    return text.empty() ? "" : "\n" + text + "\n";
}

/// "Examples:" and two of them; notes are for the full page.
std::string examples(const CommandDoc& command) {
    constexpr std::size_t kLines = 3;
    const auto begin = command.footer.find("Examples:");
    if (begin == std::string::npos) return {};
    std::string text = "\n";
    std::istringstream lines(command.footer.substr(begin));
    std::string line;
    for (std::size_t i = 0; i < kLines && std::getline(lines, line); ++i) text += line + "\n";
    return text;
}

bool names_option(const std::vector<std::string>& names, const OptionDoc& option) {
    return std::any_of(names.begin(), names.end(),
                       [&](const std::string& name) { return std::ranges::contains(option.names, name); });
}

std::string long_names_of(const OptionDoc& option) {
    std::vector<std::string> names = main_names(option);
    if (names.size() > 1 && !names.front().starts_with("--")) names.erase(names.begin());
    return fmt::format("{}", fmt::join(names, ", "));
}

/// Lists the options or commands that a page does not explain.
std::string more(const char* what, const std::vector<std::string>& names) {
    if (names.empty()) return {};
    return paragraph(fmt::format("More {} (see --help-all): {}", what, fmt::join(names, ", ")));
}

/// The --help of a program with commands, or of a command with actions.
/// @param word    what the rows are: "COMMAND" or "ACTION"
/// @param others  the commands that have no row
std::string overview(const CommandDoc& command, const std::vector<Row>& rows, const char* word,
                     const std::vector<std::string>& others = {}) {
    std::vector<std::string> options;
    for (const OptionDoc& option : command.options)
        if (!is_of_every_command(option)) options.push_back(long_names_of(option));
    const std::string hint = fmt::format("Run '{} help {}{}' for details.", command.program,
                                         command.name.empty() ? "" : command.name + " ", word);
    const char* const gap = command.name.empty() ? "\n" : "";
    const auto page = [&](const std::string& end) {
        return usage(command) + paragraph(command.description) + gap + rows_text(rows) + gap +
               more("commands", others) + paragraph(hint + end) + examples(command);
    };
    // A command's page must fit one screen. Each action's page names its options too.
    constexpr std::ptrdiff_t kScreenLines = 24;
    const std::string whole = page(fmt::format(" Options: {}", fmt::join(options, ", ")));
    return command.name.empty() || std::ranges::count(whole, '\n') <= kScreenLines ? whole : page("");
}

/// The --help of a program with commands.
std::string program_help(CommandDoc program, const std::vector<std::string>& shown) {
    std::vector<std::string> others;
    for (const CommandDoc& one : program.commands)
        if (!shown.empty() && !std::ranges::contains(shown, one.name)) others.push_back(one.name);
    std::erase_if(program.commands,
                  [&](const CommandDoc& one) { return std::ranges::contains(others, one.name); });
    return overview(program, command_rows(program), "COMMAND", others);
}

/// The command, reduced to what concerns one of its actions.
CommandDoc action_doc(CommandDoc command, const ActionHelp& action) {
    command.name += " " + action.name;
    command.description = action.description;
    command.footer = "Examples:";
    std::istringstream lines(action.examples);
    for (std::string line; std::getline(lines, line);) command.footer += "\n  " + line;
    command.positionals.erase(command.positionals.begin());
    // A further argument belongs to the actions that name it among their options.
    if (command.positionals.size() > 1) {
        command.positionals.back().required = true;
        if (!names_option(action.options, command.positionals.back())) command.positionals.pop_back();
    }
    OptionDoc& argument = command.positionals.at(0);
    argument.required = !action.argument.starts_with('[');
    argument.names = {argument.required ? action.argument
                                        : action.argument.substr(1, action.argument.size() - 2)};
    argument.help = action.argument_help;
    if (action.argument.empty()) command.positionals.clear();
    std::erase_if(command.options, [&](const OptionDoc& option) {
        return !is_of_every_command(option) && !names_option(action.options, option) &&
               !names_option(action.more_options, option);
    });
    return command;
}

/// The pages, and which options the short ones explain.
class Pages final : public CLI::Formatter {
  public:
    struct Page {
        std::vector<std::string> shown;
        std::vector<ActionHelp> actions;
    };

    Page& page_of(const CLI::App& command) { return pages_[&command]; }

    std::string make_help(const CLI::App* app, std::string, CLI::AppFormatMode mode) const override {
        const CLI::App* program = app;
        while (program->get_parent() != nullptr) program = program->get_parent();
        const CommandDoc doc = describe(*app, program->get_name());
        const bool full = mode == CLI::AppFormatMode::All;
        const Page page = pages_.contains(app) ? pages_.at(app) : Page();
        std::vector<Row> rows;
        for (const ActionHelp& action : page.actions) {
            if (app->get_option("ACTION")->results() == std::vector{action.name})
                return full ? full_help(action_doc(doc, action))
                            : short_help(action_doc(doc, action), action.options);
            rows.push_back({action.name, action.description});
        }
        if (full) return full_help(doc);
        return rows.empty() ? short_help(doc, page.shown) : overview(doc, rows, "ACTION");
    }

  private:
    std::map<const CLI::App*, Page> pages_;
};

std::vector<std::string> long_names(const CLI::App& app) {
    std::vector<std::string> names;
    for (const CLI::Option* option : app.get_options()) {
        if (option->get_group().empty()) continue;  // hidden
        for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
    }
    return names;
}

std::vector<std::string> command_names(const CLI::App& app) {
    std::vector<std::string> names;
    for (const CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; })) {
        names.push_back(command->get_name());
        const auto& aliases = command->get_aliases();
        names.insert(names.end(), aliases.begin(), aliases.end());
    }
    return names;
}

std::string did_you_mean(const std::string& word, const std::vector<std::string>& known) {
    const auto meant = nearest(word, known);
    return meant ? fmt::format(": did you mean '{}'?", *meant) : std::string();
}

}  // namespace

void use_help_pages(CLI::App& app) {
    app.formatter(std::make_shared<Pages>());
    app.set_help_flag("-h,--help", "Show the most common options");
    app.set_help_all_flag("--help-all", "Show all options");
}

void show_in_help(CLI::App& command, std::vector<std::string> options) {
    if (const auto pages = std::dynamic_pointer_cast<Pages>(command.get_formatter()))
        pages->page_of(command).shown = std::move(options);
}

CLI::Option* add_actions(CLI::App& command, std::string& chosen, std::vector<ActionHelp> actions) {
    std::string help = "One of these actions.";
    for (const ActionHelp& action : actions)
        help += fmt::format("\n{}: {}.", action.name, action.description);
    if (const auto pages = std::dynamic_pointer_cast<Pages>(command.get_formatter()))
        pages->page_of(command).actions = std::move(actions);
    return command.add_option("ACTION", chosen, help)->required();
}

std::string short_help(const CommandDoc& command, const std::vector<std::string>& shown) {
    if (!command.commands.empty()) return program_help(command, shown);
    const std::string text = usage(command) + paragraph(command.description) + "\n";
    std::vector<Row> rows = argument_rows(command, false);
    std::vector<std::string> others;
    for (const OptionDoc& option : command.options) {
        if (is_of_every_command(option)) continue;
        if (!shown.empty() && !names_option(shown, option)) {
            others.push_back(long_names_of(option));
        } else {
            rows.push_back({names_of(option, false), with_default(brief(option.help), option)});
        }
    }
    return text + rows_text(rows) + more("options", others) + examples(command);
}

std::string full_help(const CommandDoc& command) {
    std::string text = usage(command) + paragraph(command.description);
    if (!command.positionals.empty()) text += "\n" + rows_text(argument_rows(command, true));
    if (!command.commands.empty())
        text += (command.commands.front().group.empty() ? "\nCommands:\n" : "\n") +
                rows_text(command_rows(command));
    std::vector<std::string> groups;
    for (const OptionDoc& option : command.options)
        if (!std::ranges::contains(groups, option.group)) groups.push_back(option.group);
    std::stable_partition(groups.begin(), groups.end(),
                          [](const std::string& group) { return group.empty(); });
    for (const std::string& group : groups) {
        std::vector<Row> rows;
        for (const OptionDoc& option : command.options)
            if (option.group == group)
                rows.push_back({names_of(option, true), with_default(option.help, option)});
        text += fmt::format("\n{}:\n", group.empty() ? "Options" : group) + rows_text(rows);
    }
    if (command.commands.empty() && !command.options.empty()) {
        const std::string name = command.name.substr(0, command.name.find(' '));  // without the action
        text += "\n" + paragraph(fmt::format("Every option can also be set in the --config file (TOML, {}) "
                                             "or in the environment, where --an-option is {}.",
                                             name.empty() ? "at the top level" : "table [" + name + "]",
                                             environment_name(command.program, name, "an-option")));
    }
    return text + notes_and_examples(command);
}

std::string unknown_word(const CLI::App& app) {
    const std::vector<std::string> words = app.remaining(true);
    if (words.empty()) return {};
    const std::string word = words.front().substr(0, words.front().find('='));
    const std::vector<CLI::App*> chosen = app.get_subcommands();
    if (word.size() > 1 && word.front() == '-') {
        std::vector<std::string> known = long_names(app);
        for (const CLI::App* command : chosen) {
            const std::vector<std::string> more = long_names(*command);
            known.insert(known.end(), more.begin(), more.end());
        }
        return fmt::format("there is no option '{}'", word) + did_you_mean(word, known);
    }
    const std::vector<std::string> commands = command_names(app);
    if (chosen.empty() && !commands.empty())
        return fmt::format("there is no command '{}'", words.front()) + did_you_mean(word, commands);
    return fmt::format("unexpected argument '{}'", words.front());
}

std::vector<std::string> without_help_command(std::vector<std::string> words) {
    if (words.empty() || words.front() != "help") return words;
    words.erase(words.begin());
    words.emplace_back("--help");
    return words;
}

}  // namespace shoal
