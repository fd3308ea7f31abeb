#include "common/cli/config_file.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/error.hpp"
#include "common/cli/run_cli.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal {
namespace {

struct Options {
    std::string name = "none";
    int count = 0;
    double share = 0;
    bool quiet = false;
    std::vector<std::string> sites;
    std::string list_name;
    bool listed = false;
};

/// A program with options of its own and two commands.
void set_up(CLI::App& app, Options& options) {
    app.add_option("-n,--name,--title", options.name);
    app.add_option("--count", options.count)->check(CLI::Range(0, 9));
    app.add_option("--share", options.share);
    app.add_flag("--quiet", options.quiet);
    app.add_option("--site", options.sites)->allow_extra_args(false);
    app.add_flag("--check")->configurable(false);
    CLI::App* list = app.add_subcommand("list");
    list->add_option("--list-name", options.list_name);
    list->callback([&options] { options.listed = true; });
    app.add_subcommand("show")->add_option("--width", options.count);
}

class ConfigFileTest : public testing::Test {
  protected:
    Options read(const std::string& text, std::vector<std::string> arguments = {}) {
        const auto file = folder_ / "a.toml";
        std::ofstream(file) << text;
        arguments.insert(arguments.begin(), {"--config", file.native()});
        Options options;
        parse_cli_again(std::move(arguments), "test", [&](CLI::App& app) { set_up(app, options); });
        return options;
    }

    /// What reading the text fails with, from the line's number on.
    std::string error_of(const std::string& text) {
        const auto file = folder_ / "a.toml";
        std::ofstream(file) << text;
        CLI::App app;
        Options options;
        app.set_config("--config");
        app.config_formatter(std::make_shared<ConfigFile>(app));
        set_up(app, options);
        try {
            app.parse(std::vector<std::string>{file.native(), "--config"});  // CLI11 takes them from the back
        } catch (const Error& error) {
            EXPECT_EQ(error.code(), ExitCode::kUsage);
            const std::string what = error.what();
            const std::string place = file.native() + ":";
            EXPECT_TRUE(what.starts_with(place)) << what;
            return what.substr(std::min(what.size(), place.size()));
        }
        return "";
    }

    test::TemporaryFolder folder_;
};

TEST_F(ConfigFileTest, ReadsEveryKindOfValue) {
    const Options options = read(
        "# a comment\n"
        "name = \"a, b # c\"  # a comment\n"
        "count = 0x5\n"
        "share = 0.5\n"
        "quiet = true\n"
        "site = [\n  \"x=10.0.0.0/8,11.0.0.0/8\",  # one\n  'y=12.0.0.0/8',\n]\n"
        "[list]\n"
        "list-name = \"[brackets]\"\n");
    EXPECT_EQ(options.name, "a, b # c");
    EXPECT_EQ(options.count, 5);
    EXPECT_EQ(options.share, 0.5);
    EXPECT_TRUE(options.quiet);
    EXPECT_EQ(options.sites, (std::vector<std::string>{"x=10.0.0.0/8,11.0.0.0/8", "y=12.0.0.0/8"}));
    EXPECT_EQ(options.list_name, "[brackets]");
    EXPECT_FALSE(options.listed) << "a table does not choose the command";
}

TEST_F(ConfigFileTest, TakesOneValueForAList) {
    EXPECT_EQ(read("site = \"x=10.0.0.0/8\"\n").sites, std::vector<std::string>{"x=10.0.0.0/8"});
    EXPECT_FALSE(read("quiet = false\n").quiet);
}

TEST_F(ConfigFileTest, StandsBelowCommandLineAndEnvironment) {
    const std::string file = "name = \"file\"\ncount = 1\nshare = 1\n";
    ASSERT_EQ(::setenv("SHOAL_TEST_NAME", "environment", 1), 0);
    ASSERT_EQ(::setenv("SHOAL_TEST_SHARE", "", 1), 0);
    const Options options = read(file, {"--count", "2"});
    ::unsetenv("SHOAL_TEST_NAME");
    ::unsetenv("SHOAL_TEST_SHARE");
    EXPECT_EQ(options.name, "environment");
    EXPECT_EQ(options.count, 2);
    EXPECT_EQ(options.share, 1) << "an empty variable says nothing";
}

TEST_F(ConfigFileTest, TheEnvironmentWinsUnderAnOptionsOtherNameToo) {
    ASSERT_EQ(::setenv("SHOAL_TEST_NAME", "environment", 1), 0);
    const Options options = read("title = \"file\"\n");
    ::unsetenv("SHOAL_TEST_NAME");
    EXPECT_EQ(options.name, "environment");
}

TEST_F(ConfigFileTest, NamesUnknownKeysWithTheNearestOne) {
    EXPECT_EQ(error_of("\ncuont = 1\n"), "2: there is no option 'cuont': did you mean 'count'?");
    EXPECT_EQ(error_of("tile = 1\n"), "1: there is no option 'tile': did you mean 'title'?");
    EXPECT_EQ(error_of("[list]\nlist_name = 1\n"),
              "2: there is no option 'list_name': did you mean 'list-name'?");
    EXPECT_EQ(
        error_of("weather = 1\n"),
        "1: there is no option 'weather': a key is an option's long name without the leading dashes; see "
        "--help");
    EXPECT_EQ(
        error_of("x = 1\n"),
        "1: there is no option 'x': a key is an option's long name without the leading dashes; see --help");
}

TEST_F(ConfigFileTest, SaysWhereAKeyOfAnotherSectionBelongs) {
    EXPECT_EQ(error_of("width = 1\n"), "1: there is no option 'width': move it to the table [show]");
    EXPECT_EQ(error_of("[list]\nwidth = 1\n"), "2: there is no option 'width': move it to the table [show]");
    EXPECT_EQ(error_of("[list]\n\ncount = 1\n"),
              "3: there is no option 'count': move it above the first [table]");
}

TEST_F(ConfigFileTest, NamesUnknownTables) {
    EXPECT_EQ(error_of("name = \"a\"\n[shwo]\n"), "2: there is no command 'shwo': did you mean [show]?");
    EXPECT_EQ(error_of("[tracker]\n"), "1: there is no command 'tracker': the tables are [list], [show]");
}

TEST_F(ConfigFileTest, RefusesWhatIsNoToml) {
    for (const char* line : {"name = \"open", "some nonsense", "count: 5", "[list", "site = [a", "= 5",
                             "name =\xc2\xa0'a'", "name = a.db", "; a comment", "quiet", "count = 2"}) {
        const std::string error = error_of("count = 1\n" + std::string(line));
        EXPECT_TRUE(error.starts_with("2: ")) << line << ": " << error;
        EXPECT_NE(error.find("key = \"text\""), std::string::npos) << error;
        EXPECT_EQ(error.find('\n'), std::string::npos) << error;
    }
}

TEST_F(ConfigFileTest, RefusesLettersThatNoKeyHas) {
    EXPECT_NE(error_of("\xc3\xa9 = true\n"), "");
    EXPECT_NE(error_of("name = \xc5\xac\n"), "");
    EXPECT_EQ(read("name = \"\xc3\xa9\" # \xc3\xa9\n").name, "\xc3\xa9");
}

TEST_F(ConfigFileTest, RefusesTablesWithoutAName) {
    for (const char* text : {"[@list]", "[ = 3", "[[,]]"}) EXPECT_NE(error_of(text), "") << text;
}

TEST_F(ConfigFileTest, RefusesValuesOfAnotherKind) {
    EXPECT_EQ(error_of("quiet = \"maybe\"\n"),
              "1: 'quiet' takes a boolean: write true or false, without quotes");
    for (const char* text : {"name = true", "name = 2026-01-01"})
        EXPECT_EQ(error_of(text), "1: 'name' takes a string or a number: put strings in \"quotes\"");
    EXPECT_EQ(error_of("site = [\"a\", {b = 1}]\n"),
              "1: 'site' takes a string or a number: put strings in \"quotes\"");
    EXPECT_EQ(error_of("count = [1, 2]\n"), "1: 'count' takes one value: remove the brackets");
    EXPECT_EQ(error_of("check = true\n"), "1: 'check' cannot be set in a file: pass it on the command line");
}

TEST_F(ConfigFileTest, ReadsAllOfToml) {
    const std::string text =
        "name = \"\"\"\n[list]\n; \\\"\"\" # \"x\"\"\"\"\n"
        "site = [ # it's [\n  'a\\', \"b]\\\"\",\n]\n"
        "list = { list-name = \"y\" }\n"
        "'show'.width = 3\n";
    const Options options = read(text);
    EXPECT_EQ(options.name, "[list]\n; \"\"\" # \"x\"");
    EXPECT_EQ(options.sites, (std::vector<std::string>{"a\\", "b]\""}));
    EXPECT_EQ(options.list_name, "y");
    EXPECT_EQ(options.count, 3);
    EXPECT_TRUE(error_of(text + "x = 1\n").starts_with("9: "));
}

TEST_F(ConfigFileTest, RefusesEmptyValues) {
    for (const char* text : {"site = []", "site = ''", "site = ['a', ' ']"})
        EXPECT_EQ(error_of(text), "1: 'site' is empty: give it a value, or remove the line") << text;
}

TEST_F(ConfigFileTest, RefusesAnOptionThatIsSetTwice) {
    EXPECT_TRUE(error_of("name = 'a'\ncount = 1\nname = 'b'").starts_with("3: "));
    EXPECT_TRUE(error_of("name = 'a'\ntitle = 'b'").starts_with("2: 'title' is repeated"));
    EXPECT_THROW(read("list-name = 'a'\n[list]\nlist-name = 'b'", {"list"}), Error);
}

TEST_F(ConfigFileTest, AKeyAboveAllTablesBelongsToTheCommandThatRuns) {
    EXPECT_EQ(read("list-name = 'a'", {"list"}).list_name, "a");
    EXPECT_THROW(read("list-name = 'a'", {"show"}), Error);
}

TEST_F(ConfigFileTest, PlacesTheErrorsOfOptions) {
    const std::string range = CLI11_VERSION_MAJOR == 2 && CLI11_VERSION_MINOR == 1 ? "0 to 9" : "[0 - 9]";
    EXPECT_EQ(error_of("\n\ncount = 10\n"), "3: --count: Value 10 not in range " + range);
    EXPECT_EQ(error_of("count = \"many\"\n"), "1: --count: Value many not in range " + range);
    EXPECT_EQ(error_of("share = \"much\"\n"), "1: Could not convert: --share = much");
    EXPECT_EQ(error_of("[show]\nwidth = \"wide\"\n"), "2: Could not convert: --width = wide")
        << "also of a command that does not run";
}

TEST_F(ConfigFileTest, KnowsWhereAValueCameFrom) {
    const auto path = folder_ / "a.toml";
    std::ofstream(path) << "count = 1\nname = \"x\"\n[list]\nlist-name = \"y\"\n[show]\nwidth = 3\n";
    CLI::App app;
    Options options;
    app.set_config("--config");
    const auto file = std::make_shared<ConfigFile>(app);
    app.config_formatter(file);
    set_up(app, options);
    app.parse(std::vector<std::string>{"list", "5", "--count", path.native(), "--config"});
    EXPECT_EQ(file->place_of("--name: too short"), path.native() + ":2");
    EXPECT_EQ(file->place_of("--list-name excludes --name"), path.native() + ":4");
    EXPECT_EQ(file->place_of("--count: from the command line"), "");
    EXPECT_EQ(file->place_of("--width: of another command"), "");
    EXPECT_EQ(file->place_of("--names: another option"), "");
    EXPECT_EQ(file->place_of("name: no option"), "");
}

}  // namespace
}  // namespace shoal
