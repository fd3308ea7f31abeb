#include "common/net/host_list.hpp"

#include <gmock/gmock.h>

#include <fstream>

#include "common/base/error.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal {
namespace {

using testing::ElementsAre;

/// Each host as "NAME" or "NAME in ZONE".
std::vector<std::string> host_names(const std::vector<std::string>& lists) {
    std::vector<std::string> names;
    for (const ListedHost& host : read_hosts(lists))
        names.push_back(host.variables.contains("zone") ? host.name + " in " + host.variable("zone")
                                                        : host.name);
    return names;
}

std::vector<std::string> hosts_of_file(const std::string& text) {
    const test::TemporaryFolder folder;
    std::ofstream(folder / "hosts") << text;
    return host_names({"@" + (folder / "hosts").string()});
}

TEST(HostList, ExpandsRangesWithTheWidthOfTheirFirstNumber) {
    EXPECT_THAT(host_names({"gpu[08-10,3],other"}), ElementsAre("gpu08", "gpu09", "gpu10", "gpu3", "other"));
    EXPECT_THAT(host_names({"n[9-10]"}), ElementsAre("n9", "n10"));
    EXPECT_THAT(host_names({"me@r[1-2]n[1-2].lan"}),
                ElementsAre("me@r1n1.lan", "me@r1n2.lan", "me@r2n1.lan", "me@r2n2.lan"));
    EXPECT_THAT(host_names({"10.0.0.[1-2] fd00::1,"}), ElementsAre("10.0.0.1", "10.0.0.2", "fd00::1"));
}

TEST(HostList, DropsRepeatedNames) {
    EXPECT_THAT(host_names({"a[1-2],a1", "b,a2"}), ElementsAre("a1", "a2", "b"));
}

TEST(HostList, KeepsAddressesAsWritten) {
    for (const char* address :
         {"[fd00::1]", "[::1]:9091", ":9092", "http://a/x,y[1]", "unix:/run/a b,c", "unix:a b[1]"})
        EXPECT_THAT(host_names({address}), ElementsAre(address));
    EXPECT_THAT(host_names({"unix:a , unix:b,[::1]:[1-2]"}),
                ElementsAre("unix:a", "unix:b", "[::1]:1", "[::1]:2"));
}

TEST(HostList, GivesAZoneToAllHostsOfItsLine) {
    EXPECT_THAT(
        hosts_of_file("# all\na zone='hall 1'\nb, c , d\tzone=x#near\r\n\ne f slots=8 zone=y\ng # none\n"),
        ElementsAre("a in hall 1", "b in x", "c in x", "d in x", "e in y", "f in y", "g"));
}

TEST(HostList, TakesEveryOtherWordForAHost) {
    EXPECT_THAT(hosts_of_file("a b c\nn[1-2] d\ne d\na b c\nhttp://h/?x=1 unix:/a=b\n"),
                ElementsAre("a", "b", "c", "n1", "n2", "d", "e", "http://h/?x=1", "unix:/a=b"));
}

TEST(HostList, RefusesAVariableBeforeAHost) {
    for (const char* text : {"zone=x", "a zone=x b"}) EXPECT_THROW(hosts_of_file(text), Error) << text;
}

TEST(HostList, RefusesMalformedAndHugeRanges) {
    for (const char* list : {"a[1-", "a[]", "a[2-1]", "a[1-2-3]", "a[x]", "a[1,]", "a[[1]]", "a[-1]",
                             "a[0-4294967295]", "a[1-999]b[1-999]", "a[1-15000],b[1-15000]"})
        EXPECT_THROW(host_names({list}), Error) << list;
}

TEST(HostList, CompressesWhatItExpands) {
    for (const char* list : {"gpu[01-64,70],other", "n[9-11]", "a,a1,b", "a[1,3],b[099-100]", "a[2,1]",
                             "10.0.0.[1-9]", "a[1,01]", "a99999999999,a1"})
        EXPECT_EQ(compress_hosts(host_names({list})), list);
}

}  // namespace
}  // namespace shoal
