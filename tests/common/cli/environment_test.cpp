#include "common/cli/environment.hpp"

#include <gtest/gtest.h>

#include <CLI/CLI.hpp>
#include <cstdlib>

namespace shoal {
namespace {

class Environment : public testing::Test {
  protected:
    void TearDown() override {
        for (const char* name : {"SHOAL_NAME", "SHOAL_RPC", "SHOAL_FOLLOW_RPC", "SHOAL_PEERS_FROM"})
            ::unsetenv(name);
    }
    static std::string value_of(const char* program, const char* command, const char* option) {
        CLI::App app("", program);
        std::string value;
        app.add_subcommand(command)->add_option(option, value);
        bind_environment(app, program);
        app.parse(command);
        validate_environment(app, program);
        return value;
    }
};

TEST_F(Environment, NamesAreThoseOfOneCommand) {
    EXPECT_EQ(environment_name("shoal", "get", "limit-up"), "SHOAL_GET_LIMIT_UP");
    EXPECT_EQ(environment_name("shoal-tracker", "", "interval"), "SHOAL_TRACKER_INTERVAL");
    EXPECT_EQ(environment_name("torrentgen", "create", "name"), "SHOAL_TORRENTGEN_CREATE_NAME");
}

TEST_F(Environment, OnlyTheDaemonAndTheFleetHaveAVariableForAllCommands) {
    ::setenv("SHOAL_NAME", "other", 1);
    EXPECT_EQ(value_of("torrentgen", "create", "--name"), "");
    ::setenv("SHOAL_RPC", "node1", 1);
    EXPECT_EQ(value_of("shoal", "follow", "--rpc"), "node1");
    ::setenv("SHOAL_FOLLOW_RPC", "node2", 1);
    EXPECT_EQ(value_of("shoal", "follow", "--rpc"), "node2");
}

TEST_F(Environment, ARestrictionWithoutItsPrefixIsNotIgnored) {
    ::setenv("SHOAL_PEERS_FROM", "10.0.0.0/8", 1);
    EXPECT_THROW(value_of("shoal", "get", "--peers-from"), CLI::ValidationError);
}

}  // namespace
}  // namespace shoal
