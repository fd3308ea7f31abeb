#include "client/session/internals/certificate_lookup.hpp"

#include <gtest/gtest.h>
#include <openssl/x509.h>

#include <cstdlib>
#include <fstream>
#include <string>

#include "common/posix/file_io.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::client {
namespace {

class CertificateLookupTest : public testing::Test {
  protected:
    void SetUp() override { unsetenv(X509_get_default_cert_file_env()); }
    void TearDown() override { unsetenv(X509_get_default_cert_file_env()); }
    void add(const char* name) const { std::ofstream(folder_ / name).put('\n'); }
    static std::string file() {
        const char* const value = std::getenv(X509_get_default_cert_file_env());
        return value == nullptr ? "" : value;
    }

    test::TemporaryFolder folder_;
    Authorities trusted_{folder_ / "system.pem", folder_.path()};
};

TEST_F(CertificateLookupTest, ReadsNoFileWhereAuthoritiesAreIndexed) {
    add("002c0b4f.0");
    {
        const CertificateLookup lookup(true, trusted_);
        EXPECT_EQ(file(), "/dev/null");
    }
    EXPECT_EQ(file(), "") << "hooks inherit it";
}

TEST_F(CertificateLookupTest, ReadsTheSystemsFileWhereTheFolderHasNoIndex) {
    add("ca-certificates.crt");
    add("authority.0");
    const CertificateLookup lookup(true, trusted_);
    EXPECT_EQ(file(), folder_ / "system.pem");
}

TEST_F(CertificateLookupTest, RestoresTheUsersFileAfterASessionThatNeedsNone) {
    setenv(X509_get_default_cert_file_env(), "own.pem", 1);
    {
        const CertificateLookup lookup(false, trusted_);
        EXPECT_EQ(file(), "/dev/null");
    }
    EXPECT_EQ(file(), "own.pem");
}

TEST_F(CertificateLookupTest, ReadsTheSystemsFileWhereTheUsersFolderReplacesTheSystems) {
    add("002c0b4f.0");
    trusted_.add_directories("/own");
    const CertificateLookup lookup(true, trusted_);
    EXPECT_EQ(file(), folder_ / "system.pem");
}

TEST_F(CertificateLookupTest, AddsTheUsersFilesToTheSystems) {
    add("002c0b4f.0");
    for (const char* name : {"system", "one", "two"})
        std::ofstream(folder_ / (name + std::string(".pem"))) << name << " CERTIFICATE-----";
    for (const char* name : {"one.pem", "system.pem", "missing.pem", "two.pem", "one.pem"})
        trusted_.add_file("SETTING", folder_ / name);
    setenv(X509_get_default_cert_file_env(), "one.pem", 1);
    {
        const CertificateLookup lookup(true, trusted_);
        EXPECT_EQ(read_file(file(), 1000),
                  "system CERTIFICATE-----\none CERTIFICATE-----\ntwo CERTIFICATE-----\n");
    }
    EXPECT_EQ(file(), "one.pem");
}

}  // namespace
}  // namespace shoal::client
