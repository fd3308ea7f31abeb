#include "client/push/launch/hosts.hpp"

#include <gmock/gmock.h>

#include <fstream>

#include "common/base/error.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client::push {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

/// The warnings, and then each host as "USER|ADDRESS|PORT".
std::vector<std::string> logins(const std::string& list) {
    std::vector<std::string> lines;
    // In the head of the loop, GCC 16 would not destroy the list's copy after an exception.
    const auto hosts = expand_hosts({list}, [&](const std::string& text) { lines.push_back(text); });
    for (const Host& host : hosts)
        lines.push_back(host.user + "|" + host.address + "|" + host.port +
                        (host.port_may_be_count ? "?" : ""));
    return lines;
}

std::vector<std::string> logins_of_file(const std::string& text, const std::string& suffix = "") {
    const test::TemporaryFolder folder;
    std::ofstream(folder / "hosts") << text;
    return logins("@" + (folder / "hosts").string() + suffix);
}

TEST(PushHosts, HaveAUserAndAPort) {
    EXPECT_THAT(logins("me@n[1-2]:8 fd00::1 [fd00::2] [fd00::3]:22 me@corp@a remote:name"),
                ElementsAre("me|n1|8", "me|n2|8", "|fd00::1|", "|fd00::2|", "|fd00::3|22", "me@corp|a|",
                            "|remote:name|"));
}

TEST(PushHosts, AreOnlyPlainNames) {
    for (const char* list :
         {"a]", "-oX", "me@-x", "me@", "a@@c", "a;b", "$(a)", "a'b", "a/b", "unix:a b", "[-o::]", "@"})
        EXPECT_THROW(logins(list), Error) << list;
}

TEST(PushHosts, ComeFromTheFilesOfMpiPbsAndPssh) {
    EXPECT_THAT(logins_of_file("a slots=8\nb slots=4 max_slots=8 # new\nc\n"),
                ElementsAre("|a|", "|b|", "|c|"));
    EXPECT_THAT(logins_of_file("a\na\nb c # x=1\n[fd00::1]\n"),
                ElementsAre("|a|", "|b|", "|c|", "|fd00::1|"));
    EXPECT_THAT(logins_of_file("me@a:8\nb:2222\nc:22\nd:8\n"),
                ElementsAre("me|a|8", "|b|2222", "|c|22", "|d|8?"));
}

TEST(PushHosts, ComeFromAnInventoryWithItsPrecedence) {
    const std::string text = R"(; all machines
alone ansible_become=yes
[gpu]
g[09:10] note="two # words"
big:23 ansible_host=10.0.0.9 ansible_user='own'
[site:children]
gpu
[gpu:vars]
ansible_user = child
[site:vars]
ansible_user=parent
ansible_port=24
[all:vars]
ansible_port=25
)";
    EXPECT_THAT(logins_of_file(text, ":site"),
                ElementsAre("child|g09|24", "child|g10|24", "own|10.0.0.9|23"));
    EXPECT_THAT(logins_of_file(text, ":ungrouped"), ElementsAre(HasSubstr("ansible_become"), "|alone|25"));
    EXPECT_EQ(logins_of_file(text).size(), 5U);
    EXPECT_THROW(logins_of_file(text, ":other"), Error);
}

TEST(PushHosts, RefuseAMalformedInventory) {
    for (const char* text : {"a slots=1 b", "[g:other]", "[g:vars]\nword", "[a:children]\nb\n[b:children]\na",
                             "a ansible_host=-oX", "a ansible_user='{{ x }}'", "a ansible_port=x",
                             "[g]\na[1:9:2]", "[g]\na[a:c]", "[g]\na[1:"})
        EXPECT_THROW(logins_of_file(text), Error) << text;
}

}  // namespace
}  // namespace shoal::client::push
