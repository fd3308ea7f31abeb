#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace CLI {
class App;
}

namespace shoal {

/// What every program's `main` is: parse, run, and turn whatever happened into the contract's exit code.
///
/// Adds `--version`, `--help`, `--help-all` and `help [COMMAND]`, `--config FILE` (TOML) and, for every
/// option, its environment variable. Command line wins over environment, environment over config file. An
/// error about a value from the file begins with `file:line`. Secrets are taken off the process list. No
/// command runs with another libtorrent than the compiled one.
/// @param setup  adds options and subcommands to the app; each command stores what to run in its callback
/// @return the exit code; an error is printed on standard error as `program: what: why: what to do`
int run_cli(int argc, char** argv, std::string_view program, std::string_view description,
            const std::function<void(CLI::App&)>& setup);

/// The words after the program's name that `run_cli` was given, with the secrets that the process list shows
/// no more.
const std::vector<std::string>& own_arguments();

/// The `setup` that `run_cli` was given, while that runs.
const std::function<void(CLI::App&)>& own_setup();

/// Reads a command line again, with the environment and the config file as they are now, into
/// options that `setup` adds; nothing runs unless `setup` says so. For programs that reload. Throws Error
/// (kUsage).
/// @param arguments  of the program, without its name
void parse_cli_again(std::vector<std::string> arguments, std::string_view program,
                     const std::function<void(CLI::App&)>& setup);

/// Overwrites the secrets on this process' command line with `*`, as curl does, so that the process list does
/// not show them to every user of the machine: values of options that hold one, passwords in URLs, and keys
/// of trackers' URLs (/announce/KEY). Who looks in the moment before sees them: a file, or the environment,
/// is better.
/// @param argv  what `main` was given; the texts keep their lengths
void hide_secrets(int argc, char** argv);

}  // namespace shoal
