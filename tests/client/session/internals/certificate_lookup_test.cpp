#include "client/session/internals/certificate_lookup.hpp"

#include <gtest/gtest.h>
#include <openssl/x509.h>

#include <cstdlib>
#include <fstream>
#include <string>

#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

class CertificateLookupTest : public testing::Test {
  protected:
    void SetUp() override {
        setenv(X509_get_default_cert_dir_env(), folder_.path().c_str(), 1);
        unsetenv(X509_get_default_cert_file_env());
    }
    void TearDown() override {
        unsetenv(X509_get_default_cert_dir_env());
        unsetenv(X509_get_default_cert_file_env());
    }
    void add(const char* name) const { std::ofstream(folder_ / name).put('\n'); }
    static std::string file() {
        const char* const value = std::getenv(X509_get_default_cert_file_env());
        return value == nullptr ? "" : value;
    }

    test::TemporaryFolder folder_;
};

TEST_F(CertificateLookupTest, ReadsNoFileWhereAuthoritiesAreIndexed) {
    add("002c0b4f.0");
    {
        const CertificateLookup lookup;
        EXPECT_EQ(file(), "/dev/null");
    }
    EXPECT_EQ(file(), "") << "hooks inherit it";
}

TEST_F(CertificateLookupTest, LeavesAFolderWithoutAnIndexAlone) {
    add("ca-certificates.crt");
    add("authority.0");
    const CertificateLookup lookup;
    EXPECT_EQ(file(), "");
}

TEST_F(CertificateLookupTest, RestoresTheUsersFileAfterASessionThatNeedsNone) {
    setenv(X509_get_default_cert_file_env(), "own.pem", 1);
    {
        const CertificateLookup lookup(false);
        EXPECT_EQ(file(), "/dev/null");
    }
    EXPECT_EQ(file(), "own.pem");
}

TEST_F(CertificateLookupTest, LeavesAFileThatTheUserNamedAlone) {
    add("002c0b4f.0");
    setenv(X509_get_default_cert_file_env(), "own.pem", 1);
    {
        const CertificateLookup lookup;
        EXPECT_EQ(file(), "own.pem");
    }
    EXPECT_EQ(file(), "own.pem");
}

}  // namespace
}  // namespace shoal::client
