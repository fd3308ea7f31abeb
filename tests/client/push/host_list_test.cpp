#include "client/push/host_list.hpp"

#include <gmock/gmock.h>

#include "common/base/error.hpp"

namespace shoal::client::push {
namespace {

using testing::ElementsAre;

TEST(HostList, ExpandsRangesWithTheWidthOfTheirFirstNumber) {
    EXPECT_THAT(expand_hosts({"gpu[08-10,3],other"}),
                ElementsAre("gpu08", "gpu09", "gpu10", "gpu3", "other"));
    EXPECT_THAT(expand_hosts({"n[9-10]"}), ElementsAre("n9", "n10"));
    EXPECT_THAT(expand_hosts({"me@r[1-2]n[1-2].lan"}),
                ElementsAre("me@r1n1.lan", "me@r1n2.lan", "me@r2n1.lan", "me@r2n2.lan"));
    EXPECT_THAT(expand_hosts({"10.0.0.[1-2] fd00::1,"}), ElementsAre("10.0.0.1", "10.0.0.2", "fd00::1"));
}

TEST(HostList, DropsRepeatedNames) {
    EXPECT_THAT(expand_hosts({"a[1-2],a1", "b,a2"}), ElementsAre("a1", "a2", "b"));
}

TEST(HostList, RefusesMalformedRangesAndUnsafeNames) {
    for (const char* list : {"a[1-",
                             "a]",
                             "a[]",
                             "a[2-1]",
                             "a[1-2-3]",
                             "a[x]",
                             "a[1,]",
                             "a[[1]]",
                             "a[-1]",
                             "-oX",
                             "me@-x",
                             "me@",
                             "a@b@c",
                             "a;b",
                             "$(a)",
                             "a'b",
                             "a/b",
                             "a[0-4294967295]",
                             "a[1-999]b[1-999]",
                             "a[1-15000],b[1-15000]"})
        EXPECT_THROW(expand_hosts({list}), Error) << list;
}

TEST(HostList, CompressesWhatItExpands) {
    for (const char* list : {"gpu[01-64,70],other", "n[9-11]", "a,a1,b", "a[1,3],b[099-100]", "a[2,1]",
                             "10.0.0.[1-9]", "a[1,01]", "a99999999999,a1"})
        EXPECT_EQ(compress_hosts(expand_hosts({list})), list);
}

}  // namespace
}  // namespace shoal::client::push
