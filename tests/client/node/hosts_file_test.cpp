#include "client/node/hosts_file.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/base/error.hpp"

namespace shoal::node {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr const char* kMirror = "http://127.0.0.1:9180";

std::string merged(const std::string& text, const std::vector<std::string>& files = {}) {
    return with_mirror({true, text}, kMirror, files).text.value();
}

TEST(HostsFile, TheMirrorFollowsTheRegistrysKeysAndPrecedesOtherHosts) {
    EXPECT_EQ(merged("client = [\n  [\"a\", \"b\"],\n]\n  [host.\"https://other\"]\n"),
              "client = [\n  [\"a\", \"b\"],\n]\n"
              "\n# BEGIN shoal mirror 1\n[host.\"http://127.0.0.1:9180\"]\n"
              "capabilities = [\"pull\", \"resolve\"]\n# END shoal mirror 1\n"
              "  [host.\"https://other\"]\n");
}

TEST(HostsFile, RemovalRestoresEveryByte) {
    std::vector<HostsEntry> entries{{false, std::nullopt}, {true, std::nullopt}};
    for (const char* text :
         {"", "\n", "\n\n", "# comment", "ca = 'a'", "ca = 'a'\n\n", "[host]", "\n[host]\n",
          "ca = 'a'\r\n[host.'b']\r\n", "ca = '''\n[no table]\n'''\n[header]\nx = 'y'"})
        entries.push_back({true, text});
    for (const HostsEntry& original : entries) {
        const HostsEntry changed = with_mirror(original, kMirror, {"ca.crt"});
        EXPECT_THAT(changed.text.value(), HasSubstr(kMirror));
        EXPECT_EQ(without_mirror(changed), original) << changed.text.value();
        EXPECT_EQ(without_mirror(original), original);
    }
}

TEST(HostsFile, RemovalKeepsWhatOthersHaveAdded) {
    HostsEntry entry = with_mirror({}, kMirror, {});
    entry.text = "ca = 'a'" + entry.text.value() + "[host.'b']\n";
    EXPECT_EQ(without_mirror(entry), (HostsEntry{true, "ca = 'a'\n[host.'b']\n"}));
}

TEST(HostsFile, ANewFileNamesTheCertificatesThatContainerdFoundByItself) {
    const std::vector<std::string> files{"a.crt", "b.cert", "b.key", "c.cert", "notes.txt"};
    EXPECT_THAT(
        with_mirror({true, std::nullopt}, kMirror, files).text.value(),
        HasSubstr("\nca = [\"a.crt\"]\nclient = [[\"b.cert\",\"b.key\"],[\"c.cert\",\"c.cert\"]]\n[host."));
    EXPECT_THAT(merged("[host]\n", files), Not(HasSubstr("a.crt")));
}

TEST(HostsFile, AnEntryThatSomebodyWroteByHandStays) {
    const std::string text = "[host.'http://127.0.0.1:9180']\ncapabilities = ['pull']\n";
    EXPECT_EQ(merged(text), text);
}

TEST(HostsFile, TextThatCannotBeExtendedIsRefused) {
    for (const char* text : {"server = https://a", "[", "host = { 'https://b' = {} }"})
        EXPECT_THROW(merged(text), Error) << text;
}

RegistryAccess access_of(const std::string& text, const std::string& registry = "a.example") {
    return registry_access(merged(text), registry, kMirror);
}

TEST(HostsFile, FindsTheFirstHostThatIsNotTheRegistry) {
    EXPECT_EQ(access_of("[host.'a.example']\n[host.'https://a.example/v2']").other_host, "");
    EXPECT_EQ(access_of("server = 'b'\n[host.'a.example']\n[host.'z/v2/x']\n[host.'c']").other_host,
              "https://z/v2/x");
}

TEST(HostsFile, FindsTheSettingsOfTheServerAndOfEachHost) {
    for (const std::string table : {"", "[host.'a.example']\n"}) {
        EXPECT_EQ(access_of(table + "client = 'a.pem'").special_key, "client");
        EXPECT_EQ(access_of(table + "header.x = 'y'").special_key, "header");
        EXPECT_EQ(access_of(table + "skip_verify = true").special_key, "skip_verify");
        EXPECT_EQ(access_of(table + "skip_verify = false\ncapabilities = ['pull']").special_key, "");
        EXPECT_THAT(access_of(table + "ca = 'a'").authorities, testing::ElementsAre("a"));
        EXPECT_THAT(access_of(table + "ca = ['a', 'b']").authorities, testing::ElementsAre("a", "b"));
    }
}

TEST(HostsFile, RecognisesAServerThatIsNotTheRegistry) {
    for (const char* same : {"", "server = 'a.example'", "server = 'https://a.example:443/v2/'"})
        EXPECT_EQ(access_of(same).other_host, "") << same;
    EXPECT_EQ(access_of("server = 'https://registry-1.docker.io'", "docker.io").other_host, "");
    for (const std::string other : {"http://a.example", "https://b.example", "https://a.example/v2/proxy"})
        EXPECT_EQ(access_of("server = '" + other + "'").other_host, other);
    EXPECT_EQ(registry_of_directory("a.example_5000_"), "a.example:5000");
    EXPECT_EQ(registry_of_directory("_default"), "_default");
}

}  // namespace
}  // namespace shoal::node
