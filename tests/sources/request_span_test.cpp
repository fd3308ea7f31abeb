#include "sources/request_span.hpp"

#include <gtest/gtest.h>

namespace shoal::sources {
namespace {

using std::chrono::milliseconds;

TEST(RequestSpan, StaysShortWhereTheLinkIsTheLimit) {
    RequestSpan span(4);
    span.observe(1, milliseconds(3), milliseconds(170));
    span.observe(1, milliseconds(100), milliseconds(170));
    EXPECT_EQ(span.ranges(), 1);
}

TEST(RequestSpan, GrowsToItsMaximumWhereTheLatencyIsTheLimit) {
    RequestSpan span(4);
    for (int parallel = 0; parallel < 8; ++parallel) span.observe(1, milliseconds(50), milliseconds(60));
    EXPECT_EQ(span.ranges(), 2);
    for (const int ranges : {2, 4}) span.observe(ranges, milliseconds(50), milliseconds(90));
    EXPECT_EQ(span.ranges(), 4);
}

}  // namespace
}  // namespace shoal::sources
