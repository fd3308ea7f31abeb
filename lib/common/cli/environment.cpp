#include "common/cli/environment.hpp"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <cstdlib>

#include "common/base/hook_variables.hpp"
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

bool in_a_hook() {
    return is_set(std::string(kHookPrefix) + "EVENT");
}

struct OldOptions {
    std::string_view commands;  ///< words as in `options`
    std::string_view options;   ///< long names, each between blanks
};

/// The options of version 0.1. Those that address a daemon are left out: SHOAL_RPC and SHOAL_RPC_AUTH apply
/// to every command that has them.
constexpr std::array<OldOptions, 18> kOldOptions{{
    {" shoal/get shoal/seed shoal/share shoal/daemon ",
     " profile rack listen limit-up limit-down no-dht no-lsd no-pex dht-bootstrap peers-from encryption cert"
     " key seed-for "},
    {" shoal/get shoal/seed shoal/share ", " peer json quiet "},
    {" shoal/get ", " output files tracker seed-ratio until-peers-done timeout on-done reuse force sync "},
    {" shoal/share ", " tracker web-seed output piece-size force "},
    {" shoal/daemon ",
     " download-dir state-dir watch-dir add-paused on-done on-error hook-timeout rate seed-ratio seed-idle"
     " max-peers max-peers-per-torrent rpc-listen no-rpc-port rpc-socket rpc-host-name metrics-listen"
     " log-format log-level "},
    {" shoal/dht-node ", " listen dht-bootstrap json quiet "},
    {" shoal/doctor ", " tracker dht-bootstrap listen to json "},
    {" shoal/add shoal/list shoal/status shoal/pause shoal/resume shoal/verify shoal/remove shoal/limit ",
     " json "},
    {" shoal/add ", " dir paused label files "},
    {" shoal/remove ", " delete-content "},
    {" shoal/limit ", " down up "},
    {" shoal/top ", " interval once "},
    {" torrentgen/create torrentgen/edit ",
     " output announce web-seed dht-node private name comment source date force dry-run json "},
    {" torrentgen/create ",
     " piece-size format ssl-ca include exclude from-list hidden symlinks executable similar collection"
     " threads "},
    {" torrentgen/edit ",
     " add-announce remove-announce no-announce no-web-seed no-dht-node no-comment no-date public"
     " new-info-hash "},
    {" torrentgen/magnet ", " peer "},
    {" torrentgen/show torrentgen/verify ", " json threads "},
    {" shoal-tracker/ ",
     " listen db threads no-udp tls-cert tls-key max-connections max-header-size idle-timeout allow-list"
     " key-file trusted-proxy external-address max-requests-per-second max-swarms max-peers-per-swarm"
     " max-peers-per-address interval max-interval numwant max-peers site site-share tracker-id admin-token"
     " log-format verbose "},
}};

/// Whether version 0.1 had this option, but only in other commands. A script sets its variable for those.
/// Commands that came later have always read the old variables of their own program.
bool belongs_to_other_commands(std::string_view program, std::string_view command,
                               const std::string& option) {
    const std::string prefix = " " + std::string(program) + "/";
    const std::string own = prefix + std::string(command) + " ";
    bool old_command = false;
    bool in_this_program = false;
    bool known = false;
    for (const OldOptions& old : kOldOptions) {
        const bool is_own = old.commands.find(own) != std::string_view::npos;
        old_command = old_command || is_own;
        if (old.options.find(" " + option + " ") == std::string_view::npos) continue;
        if (is_own) return false;
        known = true;
        in_this_program = in_this_program || old.commands.find(prefix) != std::string_view::npos;
    }
    return known && (old_command || !in_this_program);
}

/// Returns the variable from which an option of this name is read, or nothing.
std::string variable_of(std::string_view program, std::string_view command, const std::string& name,
                        bool hook) {
    const std::string now = environment_name(program, command, name);
    const std::string old = old_environment_name(name);
    const bool fact =
        hook && std::find(kOldHookVariables.begin(), kOldHookVariables.end(), old) != kOldHookVariables.end();
    const bool use_old = (is_set(old) || is_set_but_empty(old)) && !is_set(now) && !fact &&
                         !belongs_to_other_commands(program, command, name);
    return use_old ? old : is_service_link(now) ? "" : now;
}

void bind_options(CLI::App& app, std::string_view program, std::string_view command) {
    const bool hook = in_a_hook();
    for (CLI::Option* option : app.get_options()) {
        if (option->get_lnames().empty() || !option->get_configurable()) continue;
        std::string variable = variable_of(program, command, option->get_lnames().front(), hook);
        // The other names of a flag may negate it.
        for (const std::string& alias : option->get_lnames()) {
            if (is_set(variable) || option->get_expected_min() == 0) break;
            if (const std::string other = variable_of(program, command, alias, hook); is_set(other))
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
    return kOfAll.find(name) != std::string_view::npos ||
           (is_service && kOfServices.find(name) != std::string_view::npos);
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

std::string old_environment_name(std::string_view option) {
    return "SHOAL_" + upper(option);
}

void bind_environment(CLI::App& app, std::string_view program) {
    bind_options(app, program, "");
}

void validate_environment(CLI::App& app, std::string_view program) {
    validate_variables(app, program, "");
}

}  // namespace shoal
