#pragma once

#include <CLI/CLI.hpp>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace shoal {

/// Sets the options of a program and its commands from a TOML file: those of a command stand in a table of
/// its name. What the command line or the environment says already stays. The values of commands that do not
/// run are checked as well.
///
/// CLI11's own reader takes TOML for INI: it splits texts at commas, cuts them at '#', and knows no lines.
/// Version 0.1 used it, so the forms that it accepted are read with a warning. It also ignored unknown keys
/// and tables, unless the program had set CLI::config_extras_mode::error. They are errors then and with
/// --check-config, and warnings otherwise.
class ConfigFile final : public CLI::ConfigTOML {
  public:
    enum class Tables {
        kKnown,  ///< a table that is no command of `app` is reported
        kAny     ///< such tables are skipped: `app` has only some of the program's commands
    };

    /// `app` must already have its config option when a file is read.
    ConfigFile(CLI::App& app, Tables tables) : app_(app), tables_(tables) {}

    /// Leaves nothing for CLI11 to do. Throws Error (kUsage) with file and line for bad syntax and for a
    /// value that the option does not take, and for a file of more than 1 MiB.
    std::vector<CLI::ConfigItem> from_config(std::istream& input) const override;

    /// "FILE:LINE" of the option that a message begins with ("--interval: ..."), where the file set it for
    /// the program or the command that runs; else empty.
    [[nodiscard]] std::string place_of(std::string_view message) const;

    /// What the file should say differently, each as "FILE:LINE: why: what to do".
    [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }

  private:
    CLI::App& app_;
    Tables tables_;
    mutable std::map<std::string, std::string, std::less<>> places_;  ///< "--interval" -> "FILE:LINE"
    mutable std::vector<std::string> warnings_;
};

}  // namespace shoal
