#include "common/cli/environment.hpp"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdlib>

#include "common/text/nearest.hpp"
#include "common/text/text.hpp"

namespace shoal {
namespace {

std::string upper(std::string_view text) {
    std::string name = upper_case(text);
    std::replace(name.begin(), name.end(), '-', '_');
    return name;
}

/// Kubernetes gives each container NAME_PORT=tcp://ADDRESS:PORT for each Service, such as one named shoal.
bool is_service_link(const std::string& name) {
    const char* const text = name.ends_with("_PORT") ? std::getenv(name.c_str()) : nullptr;
    const std::string_view value = text == nullptr ? "" : text;
    return value.starts_with("tcp://") || value.starts_with("udp://") || value.starts_with("sctp://");
}

bool is_set(const std::string& name) {
    const char* value = std::getenv(name.c_str());
    return value != nullptr && *value != '\0' && !is_service_link(name);
}

bool is_set_but_empty(const std::string& name) {
    const char* value = std::getenv(name.c_str());
    return value != nullptr && *value == '\0';
}

/// Returns the variable from which an option of this name is read, or nothing.
std::string variable_of(std::string_view program, std::string_view command, const std::string& name) {
    const std::string own = environment_name(program, command, name);
    // These say which fleet and daemon to use, and so also have one variable for all commands.
    constexpr std::string_view kOfAllCommands = " fleet rpc rpc-auth rpc-auth-file rpc-token-file ";
    if (std::string common = "SHOAL_" + upper(name); kOfAllCommands.contains(" " + name + " ") &&
                                                     !is_set(own) &&
                                                     (is_set(common) || is_set_but_empty(common)))
        return common;
    return is_service_link(own) ? "" : own;
}

void bind_options(CLI::App& app, std::string_view program, std::string_view command) {
    for (CLI::Option* option : app.get_options()) {
        if (option->get_lnames().empty() || !option->get_configurable()) continue;
        std::string variable = variable_of(program, command, option->get_lnames().front());
        // The other names of a flag may negate it.
        for (const std::string& alias : option->get_lnames()) {
            if (is_set(variable) || option->get_expected_min() == 0) break;
            if (const std::string other = variable_of(program, command, alias); is_set(other))
                variable = other;
        }
        option->envname(variable);
    }
    for (CLI::App* one : app.get_subcommands([](CLI::App*) { return true; }))
        bind_options(*one, program, one->get_name());
}

/// Whether the program admits more without this option. Other commands than services only send credentials.
bool restricts_access(const CLI::Option& option, bool is_service) {
    constexpr std::string_view kOfAll = " fleet peers-from encryption ";
    constexpr std::string_view kOfServices =
        " rpc-auth rpc-auth-file rpc-token-file rpc-listen listen mirror-clients allow-list key-file "
        "token-file"
        " tls-cert tls-key ";
    const std::string name = " " + option.get_single_name() + " ";
    return kOfAll.contains(name) || (is_service && kOfServices.contains(name));
}

/// Whether a command deletes, overwrites or discloses more without this option.
bool protects_files(const CLI::Option& option) {
    constexpr std::string_view kNames = " dry-run keep-extra keep-old include exclude private ";
    return kNames.contains(" " + option.get_single_name() + " ");
}

/// Scripts and Kubernetes use the prefix too, so only a name that resembles an option's is refused.
void refuse_mistyped_variables(const CLI::App& app, const std::string& prefix) {
    std::vector<std::string> known;
    for (const CLI::Option* option : app.get_options())
        for (const std::string& name : option->get_lnames()) known.push_back(upper(name));
    for (char** entry = environ; *entry != nullptr; ++entry) {
        std::string_view text = *entry;
        const std::string variable(take_until(text, '='));
        if (!variable.starts_with(prefix) || !is_set(variable)) continue;
        const std::string name = variable.substr(prefix.size());
        if (const auto meant = nearest(name, known); meant && *meant != name)
            throw CLI::ValidationError(variable,
                                       "there is no such variable: did you mean " + prefix + *meant + "?");
    }
}

void validate_variables(CLI::App& app, std::string_view program, std::string_view command) {
    const bool is_service = app.get_option_no_throw("--check-config") != nullptr;
    if (is_service) refuse_mistyped_variables(app, environment_name(program, command, ""));
    for (CLI::Option* option : app.get_options()) {
        const std::string variable = option->get_envname();
        if (option->count() > 0) continue;
        if (is_set_but_empty(variable) && restricts_access(*option, is_service))
            throw CLI::ValidationError(variable, "the variable is empty: give it a value, or unset it");
        if (const std::string bare = "SHOAL_" + upper(option->get_single_name());
            !variable.empty() && !is_set(variable) && is_set(bare) &&
            (is_service || restricts_access(*option, false) || protects_files(*option)))
            throw CLI::ValidationError(bare, "there is no such variable: did you mean " + variable + "?");
        if (!is_set(variable)) continue;
        option->add_result(std::getenv(variable.c_str()));
        option->run_callback();
    }
    for (CLI::App* one : app.get_subcommands()) validate_variables(*one, program, one->get_name());
}

}  // namespace

std::string environment_name(std::string_view program, std::string_view command, std::string_view option) {
    // shoal's own prefix is the house's.
    std::string name = program == "shoal"              ? "SHOAL"
                       : program.starts_with("shoal-") ? upper(program)
                                                       : "SHOAL_" + upper(program);
    if (!command.empty()) name += "_" + upper(command);
    return name + "_" + upper(option);
}

void bind_environment(CLI::App& app, std::string_view program) {
    bind_options(app, program, "");
}

void validate_environment(CLI::App& app, std::string_view program) {
    validate_variables(app, program, "");
}

}  // namespace shoal
