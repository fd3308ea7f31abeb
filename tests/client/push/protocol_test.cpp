#include "client/push/protocol/protocol.hpp"

#include <gmock/gmock.h>

namespace shoal::client::push {
namespace {

TEST(PushProtocol, CarriesAnyBytesInOneLine) {
    push::Setup setup;
    setup.directory = "/a\n\xff b";
    setup.key = std::string("\0\1", 2);
    setup.source.root.inode = UINT64_MAX;
    setup.network.peers_from = {*IpNetwork::parse("10.0.0.0/8")};
    setup.rules.selection.filter.exclude = {"\xff*"};
    const std::string line = encode_request(setup);
    EXPECT_EQ(line.find('\n'), line.size() - 1);
    const auto decoded = std::get<push::Setup>(decode_request(line).value());
    EXPECT_EQ(decoded.directory, setup.directory);
    EXPECT_EQ(decoded.rules.selection.filter.exclude, setup.rules.selection.filter.exclude);
    EXPECT_EQ(decoded.key, setup.key);
    EXPECT_EQ(decoded.source.root.inode, UINT64_MAX);
    EXPECT_EQ(decoded.network.peers_from, setup.network.peers_from);
}

TEST(PushProtocol, IgnoresBannersAndUnknownMessagesButNotDamagedOnes) {
    EXPECT_FALSE(decode_reply("Welcome, admin@shoal user"));
    EXPECT_FALSE(decode_reply(R"(@shoal {"type":"new"})"));
    EXPECT_TRUE(std::holds_alternative<Hello>(
        decode_reply(R"(0: @shoal {"type":"hello","zone":"","new":1})").value()));
    for (const char* line : {R"(@shoal {"type":)", R"(@shoal {"type":"failed"})",
                             R"(@shoal {"type":"failed","code":0,"message":""})",
                             R"(@shoal {"type":"done","outcome":5,"path":"","downloaded":0,"difference":""})",
                             R"(@shoal {"type":"ready","addresses":["x"],"ssh_client":[]})"})
        EXPECT_THROW(decode_reply(line), Error) << line;
}

TEST(PushProtocol, RefusesANumberThatItsFieldCannotHold) {
    const auto with_port = [](const std::string& port) {
        return decode_reply(R"(@shoal {"type":"relay_ready","interfaces":[],"ssh_connection":"","port":)" +
                            port + "}");
    };
    EXPECT_EQ(std::get<RelayReady>(with_port("65535").value()).port, 65535);
    for (const char* port : {"65536", "-1", "-92.2", "7e4", "80.5", "18446744073709551615", "true"})
        EXPECT_THROW(with_port(port), Error) << port;
}

TEST(PushProtocol, ContentIsOrdinaryJson) {
    const std::string line =
        R"(@shoal {"attributes":"YQ==","draft":true,"known_hashes":"","manifest":"Pz8/","type":"content"})";
    EXPECT_EQ(encode_request(Content{"???", "a", true}), line + "\n");
    for (
        const std::string& form : std::vector<std::string>{
            line, "0: " + line,
            R"(@shoal {"attributes":"YQ==","manifest":"Pz8\/","type":"content","draft":true,"known_hashes":""})"})
        EXPECT_EQ(encode_request(decode_request(form).value()), line + "\n") << form;
    for (std::size_t size = kMarker.size() + 1; size < line.size(); ++size)
        EXPECT_THROW(decode_request(line.substr(0, size)), Error) << size;
}

TEST(PushProtocol, SplitsLinesAcrossReads) {
    LineBuffer lines(4);
    EXPECT_THAT(lines.add("a\nb"), testing::ElementsAre("a"));
    EXPECT_THAT(lines.add("c\n\ntoo long"), testing::ElementsAre("bc", ""));
    lines.add("x");
    EXPECT_THAT(lines.add("\n"), testing::ElementsAre("x"));
}

}  // namespace
}  // namespace shoal::client::push
