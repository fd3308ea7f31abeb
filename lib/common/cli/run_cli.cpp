#include "common/cli/run_cli.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <exception>
#include <filesystem>
#include <libtorrent/version.hpp>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.hpp"
#include "common/base/version.hpp"
#include "common/cli/command_doc.hpp"
#include "common/cli/config_file.hpp"
#include "common/cli/environment.hpp"
#include "common/cli/help.hpp"
#include "common/cli/source_commit.hpp"
#include "common/posix/portable_runtime.hpp"
#include "common/posix/standard_error.hpp"
#include "common/text/url_secrets.hpp"

namespace shoal {
namespace {

/// libtorrent reports the release 2.0.8 as "2.0.8.0".
std::string release_name(std::string_view version) {
    if (std::count(version.begin(), version.end(), '.') == 3 && version.ends_with(".0"))
        version.remove_suffix(2);
    return std::string(version);
}

/// For example "2.0.8".
std::string loaded_libtorrent_version() {
    return release_name(lt::version());
}

/// All 2.0 releases have the same soname, but the classes that shoal's plugins use change their layout
/// between them.
void require_compiled_libtorrent_version() {
    const std::string compiled = release_name(LIBTORRENT_VERSION);
    const std::string loaded = loaded_libtorrent_version();
    if (loaded == compiled) return;
    throw Error(ExitCode::kFailed, "libtorrent",
                fmt::format("version {} is loaded, but this program was built for {}", loaded, compiled),
                fmt::format("rebuild shoal, install its packages for this system, or reinstall libtorrent {}",
                            compiled));
}

void report(std::string_view program, std::string_view text) {
    std::fflush(stdout);  // in a file with both, the error stands behind what was printed before it
    write_to_stderr(fmt::format("{}: {}\n", program, text));
}

/// A list that a full disk cut off is none. Who reads only its beginning, or nothing of it, misses nothing.
int exit_code_of_output(std::string_view program) {
    errno = 0;
    if (std::fflush(stdout) == 0 || errno == EPIPE || errno == EBADF)
        return static_cast<int>(ExitCode::kDone);
    const Error failure = file_error("standard output", errno);
    report(program, failure.what());
    return static_cast<int>(failure.code());
}

std::string one_line(const CLI::ParseError& error) {
    std::string text = error.what();
    std::replace(text.begin(), text.end(), '\n', ' ');
    while (!text.empty() && text.back() == ' ') text.pop_back();
    return text;
}

/// Ends parsing with a document instead of a command.
struct Generated {
    std::string text;
};

void add_generator(CLI::App& app) {
    app.add_option_function<std::string>(
           "--generate",
           [&app](const std::string& what) { throw Generated{generate_document(describe(app), what)}; },
           "Print a manual page or a shell completion script")
        ->configurable(false)
        ->group("");  // for the build, not for people
}

std::shared_ptr<const ConfigFile> set_up(CLI::App& app, std::string_view program,
                                         const std::function<void(CLI::App&)>& setup) {
#if CLI11_VERSION_MAJOR * 100 + CLI11_VERSION_MINOR >= 206
    // As in earlier versions, options are read before a missing command is reported. --generate needs that.
    app.option_defaults()->callback_priority(CLI::CallbackPriority::PreRequirementsCheck);
#endif
    use_help_pages(app);
    app.set_version_flag("-V,--version",
                         fmt::format("{}\ncommit {}, {}", version_text(program, loaded_libtorrent_version()),
                                     source_commit(), SHOAL_ARCHITECTURE),
                         "Print the versions of the program and its libraries");
    app.set_config("--config", "", "Read options from this TOML file")
        ->check(CLI::ExistingFile.description(""))  // its own would make the type read ":FILE"
        ->type_name("FILE");
    auto file = std::make_shared<ConfigFile>(app);
    app.config_formatter(file);
    add_generator(app);
    setup(app);
    // --config and --version may stand behind a command too.
    for (CLI::App* command : app.get_subcommands({})) command->fallthrough();
    bind_environment(app, program);
    // This runs before any command, but not for --help and --version.
    app.parse_complete_callback([&app, program] {
        require_compiled_libtorrent_version();
        validate_environment(app, program);
    });
    return file;
}

/// The text, behind the line of the config file that it is about.
std::string located(const ConfigFile* file, const std::string& text) {
    const std::string place = file == nullptr ? std::string() : file->place_of(text);
    return place.empty() ? text : place + ": " + text;
}

int usage_error(const CLI::App& app, std::string_view program, const std::string& text) {
    std::string command(program);
    for (const CLI::App* chosen : app.get_subcommands()) command += " " + chosen->get_name();
    const std::string slip = unknown_word(app);
    report(program, fmt::format("{}: see '{} --help'", slip.empty() ? text : slip, command));
    return static_cast<int>(ExitCode::kUsage);
}

std::vector<std::string>& kept_arguments() {
    static std::vector<std::string> arguments;
    return arguments;
}

std::function<void(CLI::App&)>& kept_setup() {
    static std::function<void(CLI::App&)> setup;
    return setup;
}

// Of all programs: each says in its help that a file is the better place.
constexpr std::array<std::string_view, 3> kSecretOptions{"--rpc-auth", "--admin-token", "--shared"};

}  // namespace

const std::vector<std::string>& own_arguments() {
    return kept_arguments();
}

const std::function<void(CLI::App&)>& own_setup() {
    return kept_setup();
}

int run_cli(int argc, char** argv, std::string_view program, std::string_view description,
            const std::function<void(CLI::App&)>& setup) {
    adapt_portable_runtime();
    CLI::App app{std::string(description), std::string(program)};
    std::shared_ptr<const ConfigFile> file;
    try {
        file = set_up(app, program, setup);
        std::vector<std::string> words = without_help_command({argv + 1, argv + argc});
        kept_arguments() = words;
        kept_setup() = setup;
        hide_secrets(argc, argv);
        std::reverse(words.begin(), words.end());  // CLI11 takes them from the back
        app.parse(std::move(words));
        return exit_code_of_output(program);
    } catch (const CLI::Success& success) {  // --help and --version
        if (app.get_subcommands().empty() && !unknown_word(app).empty()) return usage_error(app, program, "");
        return app.exit(success);
    } catch (const Generated& document) {
        fmt::print("{}", document.text);
        return static_cast<int>(ExitCode::kDone);
    } catch (const CLI::ParseError& error) {
        return usage_error(app, program, located(file.get(), one_line(error)));
    } catch (const Error& error) {
        report(program, error.code() == ExitCode::kUsage ? located(file.get(), error.what()) : error.what());
        return static_cast<int>(error.code());
    } catch (const std::filesystem::filesystem_error& error) {
        // A path that went away between two looks at it.
        const Error told = file_error(error.path1().string(), error.code().value());
        report(program, told.what());
        return static_cast<int>(told.code());
    } catch (const std::exception& error) {
        report(program, fmt::format("unexpected error: {}", error.what()));
        return static_cast<int>(ExitCode::kFailed);
    }
}

void parse_cli_again(std::vector<std::string> arguments, std::string_view program,
                     const std::function<void(CLI::App&)>& setup) {
    CLI::App app{"", std::string(program)};
    const auto file = set_up(app, program, setup);
    std::reverse(arguments.begin(), arguments.end());  // CLI11 takes them from the back
    try {
        app.parse(std::move(arguments));
    } catch (const CLI::ParseError& error) {
        throw Error(ExitCode::kUsage, "configuration", located(file.get(), one_line(error)));
    }
}

void hide_secrets(int argc, char** argv) {
    bool is_secret = false;  // the value of the option before it
    for (int i = 1; i < argc; ++i) {
        const std::string_view word = argv[i];
        const std::string_view option = word.substr(0, word.find('='));
        const bool names_one = std::ranges::contains(kSecretOptions, option);
        const std::size_t value = is_secret   ? 0
                                  : names_one ? std::min(option.size() + 1, word.size())
                                              : word.size();
        std::fill(argv[i] + value, argv[i] + word.size(), '*');
        is_secret = !is_secret && names_one && option.size() == word.size();
        cover_url_secrets(argv[i]);
    }
}

}  // namespace shoal
