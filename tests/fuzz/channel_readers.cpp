#include "channel/change.hpp"
#include "channel/publication.hpp"
#include "channel/release_item.hpp"
#include "channel/root_draft.hpp"
#include "client/channels/tracker_api/said_head.hpp"
#include "common/base/error.hpp"
#include "tests/channel/channel_fixture.hpp"
#include "tests/fuzz/bencode_change.hpp"
#include "tests/fuzz/reader.hpp"

namespace shoal::fuzz {
namespace {

using namespace channel;  // NOLINT(google-build-using-namespace): nothing else is read here
using channel::test::key;

constexpr std::size_t kMostManifest = 1 << 20;

const Root& root() {
    static const Root one = channel::test::plain_root();
    return one;
}
SignedRelease release() {
    return sign_release(channel::test::plain_release(), key(2));
}
std::string signed_root() {
    return write_signed_root(sign_root(root(), {key(1)}));
}
std::string publication() {
    return write_publication({channel::test::signed_head(1), release(), "d4:infodee"});
}

/// There is one way to write what is signed: a reader that took a second one could be told two stories.
template <typename Read>
bool read_and_write(std::string_view bytes, const Read& read) {
    return takes([&] { require(read() == bytes, "what is signed has two forms"); });
}

bool read_root(std::string_view bytes) {
    const bool form =
        read_and_write(bytes, [&] { return write_signed_root(read_unfinished_root(bytes, "it")); });
    const bool whole = takes([&] { read_signed_root(bytes, "it"); });
    return takes([&] { static_cast<void>(RootDraft(bytes, "it").signers()); }) || form || whole;
}

bool read_item(std::string_view bytes) {
    static_cast<void>(claims_to_be_head(bytes));
    static_cast<void>(read_change(bytes, root()));
    const bool head = read_and_write(bytes, [&] { return write_head(read_head(bytes, "it")); });
    const bool release = takes([&] { read_release_item(bytes, root(), "it"); });
    return takes([&] { client::read_said(bytes, root(), "it"); }) || head || release;
}

bool read_news(std::string_view bytes) {
    const bool release = read_and_write(bytes, [&] { return write_release(read_release(bytes, "it")); });
    const bool publication = takes([&] { read_publication(bytes, root(), kMostManifest, "it"); });
    const bool package = takes([&] { read_package(bytes, root(), kMostManifest, "it"); });
    return takes([&] { read_bundle(bytes, kMostManifest, "it"); }) || release || publication || package;
}

bool read_signatures(std::string_view text) {
    const bool signature = takes([&] { read_signature(text, "it"); });
    return takes([&] { read_public_key(text, "it"); }) || signature;
}

}  // namespace

std::vector<Reader> channel_readers() {
    return {
        {"channel_root", read_root, [] { return std::vector<std::string>{signed_root()}; }, change_bencode},
        {"channel_item", read_item,
         [] {
             const SecretKey publisher = key(2);
             return std::vector<std::string>{write_head(channel::test::signed_head(1)),
                                             write_release_item(release(), &publisher).value_or("")};
         },
         change_bencode},
        {"channel_news", read_news,
         [] {
             return std::vector<std::string>{release().bytes, publication(),
                                             write_bundle({signed_root(), publication()})};
         },
         change_bencode},
        {"channel_signature", read_signatures, [] {
             return std::vector<std::string>{write_signature(release().signature),
                                             write_public_key(key(1).public_key())};
         }}};
}

}  // namespace shoal::fuzz
