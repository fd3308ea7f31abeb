#pragma once

#include <string>
#include <string_view>

namespace CLI {
class App;
}

/// The environment variables of options.
namespace shoal {

/// The variable of an option (its long name without dashes) of a program, or of its command:
/// "SHOAL_GET_LIMIT_UP", "SHOAL_TRACKER_INTERVAL", "SHOAL_TORRENTGEN_CREATE_NAME". No two commands share one.
std::string environment_name(std::string_view program, std::string_view command, std::string_view option);

/// Lets every option of `app` and its commands be set by its variable. Where that is not set, SHOAL_FLEET,
/// SHOAL_RPC and the variables of the RPC's credentials apply. The variables that Kubernetes sets for
/// Services are ignored.
void bind_environment(CLI::App& app, std::string_view program);

/// Throws CLI::ParseError if a variable has an invalid value for an option of the parsed command. CLI11 2.4
/// skips such a variable, so that the program would silently run with the default. So it does if the variable
/// of an option that restricts access is empty, or if one of a service is mistyped.
void validate_environment(CLI::App& app, std::string_view program);

}  // namespace shoal
