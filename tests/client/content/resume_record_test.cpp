#include "client/content/resume_record.hpp"

#include <gtest/gtest.h>

namespace shoal::client {
namespace {

ResumeRecord example_record() {
    return {{true, false, true, true, false, false, false, true, true},
            std::string("d3:\0\xff:e", 7),
            {FileStamp{5, 7, -1, 1'700'000'000'123'456'789}, std::nullopt},
            {0, -2},
            true,
            "boot",
            {true, false, false, true, false, false, false, false, true},
            "layout",
            std::string("\0\xff hashes", 9),
            "source",
            "info-hash"};
}

TEST(ResumeRecord, ComesBackAsItWas) {
    const ResumeRecord record = example_record();
    const auto back = decode_resume_record(encode_resume_record(record));
    ASSERT_TRUE(back);
    EXPECT_EQ(back->have, record.have);
    EXPECT_EQ(back->swarm_state, record.swarm_state);
    EXPECT_EQ(back->stamps, record.stamps);
    EXPECT_EQ(back->file_choices, record.file_choices);
    EXPECT_EQ(back->unchecked, record.unchecked);
    EXPECT_EQ(back->hashes, record.hashes);
    EXPECT_EQ(encode_resume_record(*back), encode_resume_record(record));
}

TEST(ResumeRecord, OfNothingComesBackToo) {
    const auto back = decode_resume_record(encode_resume_record({}));
    ASSERT_TRUE(back);
    EXPECT_TRUE(back->have.empty());
    EXPECT_TRUE(back->stamps.empty());
}

TEST(ResumeRecord, IsNotBelievedWhenCutOrChanged) {
    const std::string whole = encode_resume_record(example_record());
    for (std::size_t size = 0; size < whole.size(); ++size) {
        EXPECT_FALSE(decode_resume_record(whole.substr(0, size))) << size;
    }
    for (std::size_t i = 0; i < whole.size(); ++i) {
        std::string damaged = whole;
        damaged[i] = static_cast<char>(damaged[i] ^ 1);
        EXPECT_FALSE(decode_resume_record(damaged)) << i;
    }
    EXPECT_FALSE(decode_resume_record(whole + "x"));
}

}  // namespace
}  // namespace shoal::client
