#include <gmock/gmock.h>

#include "client/mirror/cache/verifier.hpp"
#include "common/posix/file_io.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::mirror {
namespace {

const BlobId kAbc{"sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad", 3};

/// Each copy has its own SentPrefixes, as after a restart.
class MirrorVerifier : public ::testing::Test {
  protected:
    bool receive(std::string_view bytes, const BlobId& blob = kAbc) {
        SentPrefixes sent(folder.path());
        Verifier verifier(blob, sent);
        verifier.update(bytes);
        return bytes.size() == blob.size && verifier.finish();
    }
    std::set<Prefix> recorded() { return SentPrefixes(folder.path()).of(kAbc); }

    test::TemporaryFolder folder;
};

TEST_F(MirrorVerifier, KnowsThreeKindsOfDigest) {
    for (const BlobId& blob : {kAbc, BlobId{"git-sha1:f2ba8f84ab5c1bce84a7b441cb1959cfc7093b7f", 3},
                               BlobId{"sha512:"
                                      "ddaf35a193617abacc417349ae20413112e6fa4e89a97ea20a9eeee64b55d39a219299"
                                      "2a274fc1a836ba3c23a3feebbd454d4423643ce80e2a9ac94fa54ca49f",
                                      3}}) {
        EXPECT_TRUE(receive("abc", blob));
        EXPECT_FALSE(receive("abd", blob));
    }
}

TEST_F(MirrorVerifier, AGoodCopyClearsOnlyGoodPrefixes) {
    receive("a");
    receive("ab");
    EXPECT_EQ(recorded().size(), 2U);
    receive("abc");
    EXPECT_TRUE(recorded().empty());
    receive("ax");
    receive("abc");
    receive("abc");
    EXPECT_EQ(recorded(), std::set{SentPrefixes::wrong(kAbc)});
}

TEST_F(MirrorVerifier, ReadsTheStoredFormat) {
    write_file_atomically(folder.path() / (kAbc.file_name() + ".3.wrong"), "", Overwrite::kNo);
    EXPECT_EQ(recorded(), std::set{SentPrefixes::wrong(kAbc)});
}

}  // namespace
}  // namespace shoal::mirror
