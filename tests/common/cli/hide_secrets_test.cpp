
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/cli/run_cli.hpp"

namespace shoal {
namespace {

using testing::ElementsAre;

/// The words as the process list has them afterwards, without the program's name.
std::vector<std::string> shown(std::vector<std::string> words) {
    words.insert(words.begin(), "program");
    std::vector<char*> arguments;
    for (std::string& word : words) arguments.push_back(word.data());
    hide_secrets(static_cast<int>(arguments.size()), arguments.data());
    words.erase(words.begin());
    return words;
}

TEST(HideSecrets, CoversTheValuesOfOptionsThatHoldOne) {
    EXPECT_THAT(shown({"daemon", "--rpc-auth", "me:pass", "--listen", ":1"}),
                ElementsAre("daemon", "--rpc-auth", "*******", "--listen", ":1"));
    EXPECT_THAT(shown({"--admin-token=s3cret", "-v"}), ElementsAre("--admin-token=******", "-v"));
    EXPECT_THAT(shown({"--shared", "redis://:p@h/0"}), ElementsAre("--shared", "**************"));
}

TEST(HideSecrets, CoversPasswordsInUrls) {
    EXPECT_THAT(shown({"http://me:p@ss@host/a@b"}), ElementsAre("http://*******@host/a@b"));
    EXPECT_THAT(shown({"http://host/a@b", "user@host"}), ElementsAre("http://host/a@b", "user@host"));
}

TEST(HideSecrets, CoversKeysOfTrackers) {
    EXPECT_THAT(shown({"--tracker=http://t:1/announce/K3y"}),
                ElementsAre("--tracker=http://t:1/announce/***"));
    EXPECT_THAT(shown({"magnet:?xt=urn:btih:ab&tr=http%3A%2F%2Ft%2Fannounce%2FK3y&dn=x"}),
                ElementsAre("magnet:?xt=urn:btih:ab&tr=http%3A%2F%2Ft%2Fannounce%2F***&dn=x"));
}

TEST(HideSecrets, CoversTheSignatureOfAPresignedUrl) {
    EXPECT_THAT(shown({"https://s3/b/k?X-Amz-Date=1&X-Amz-Signature=ab12&x=y"}),
                ElementsAre("https://s3/b/k?X-Amz-Date=1&X-Amz-Signature=****&x=y"));
}

TEST(HideSecrets, LeavesTheRestAsItIs) {
    EXPECT_THAT(shown({"get", "http://t/announce", "--admin-token-file", "f", "--rpc-auth"}),
                ElementsAre("get", "http://t/announce", "--admin-token-file", "f", "--rpc-auth"));
}

}  // namespace
}  // namespace shoal
