#include "common/cli/environment.hpp"

#include <gtest/gtest.h>

#include <CLI/CLI.hpp>
#include <cstdlib>

namespace shoal {
namespace {

class Environment : public testing::Test {
  protected:
    void TearDown() override {
        for (const char* name : {"SHOAL_TORRENTGEN_CREATE_NAME", "SHOAL_NAME", "SHOAL_LIMIT",
                                 "SHOAL_HOOK_EVENT", "SHOAL_LABEL", "SHOAL_RPC"})
            ::unsetenv(name);
    }
    static std::string value_of(const char* program, const char* command, const char* option) {
        CLI::App app("", program);
        std::string value;
        app.add_subcommand(command)->add_option(option, value);
        bind_environment(app, program);
        app.parse(command);
        return value;
    }
    static std::string name_of_create(const char* option = "--name") {
        return value_of("torrentgen", "create", option);
    }
};

TEST_F(Environment, NamesAreThoseOfOneCommand) {
    EXPECT_EQ(environment_name("shoal", "get", "limit-up"), "SHOAL_GET_LIMIT_UP");
    EXPECT_EQ(environment_name("shoal-tracker", "", "interval"), "SHOAL_TRACKER_INTERVAL");
    EXPECT_EQ(environment_name("torrentgen", "create", "name"), "SHOAL_TORRENTGEN_CREATE_NAME");
    EXPECT_EQ(old_environment_name("limit-up"), "SHOAL_LIMIT_UP");
}

TEST_F(Environment, TheNewNameWinsOverTheOldOne) {
    ::setenv("SHOAL_NAME", "old", 1);
    EXPECT_EQ(name_of_create(), "old");
    ::setenv("SHOAL_TORRENTGEN_CREATE_NAME", "new", 1);
    EXPECT_EQ(name_of_create(), "new");
}

TEST_F(Environment, AnOldNameAppliesOnlyToTheCommandsThatHadTheOption) {
    ::setenv("SHOAL_LABEL", "nightly", 1);
    EXPECT_EQ(value_of("shoal", "add", "--label"), "nightly");
    EXPECT_EQ(value_of("shoal", "list", "--label"), "");
    EXPECT_EQ(value_of("shoal", "follow", "--label"), "nightly") << "it has always read this variable";
    ::setenv("SHOAL_NAME", "for torrentgen", 1);
    EXPECT_EQ(value_of("shoal", "publish", "--name"), "");
    ::setenv("SHOAL_RPC", "node1", 1);
    EXPECT_EQ(value_of("shoal", "follow", "--rpc"), "node1");
}

TEST_F(Environment, AHooksFactsAreNoOptions) {
    ::setenv("SHOAL_HOOK_EVENT", "done", 1);
    ::setenv("SHOAL_NAME", "model.bin", 1);
    EXPECT_EQ(name_of_create(), "");
    ::setenv("SHOAL_LIMIT", "5", 1);
    EXPECT_EQ(name_of_create("--limit"), "5") << "no fact has this name";
    ::setenv("SHOAL_TORRENTGEN_CREATE_NAME", "mine", 1);
    EXPECT_EQ(name_of_create(), "mine");
}

}  // namespace
}  // namespace shoal
