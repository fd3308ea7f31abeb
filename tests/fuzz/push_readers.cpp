#include <sys/stat.h>

#include <algorithm>
#include <initializer_list>
#include <nlohmann/json.hpp>

#include "client/push/protocol/protocol.hpp"
#include "client/receive/replacement/file_set.hpp"
#include "client/receive/replacement/tree_listing.hpp"
#include "manifest/chmod_rules.hpp"
#include "tests/fuzz/reader.hpp"

namespace shoal::fuzz {
namespace {

namespace push = client::push;

template <typename Enum>
void require_one_of(Enum value, std::initializer_list<Enum> known) {
    require(std::ranges::count(known, value) == 1, "a decoded enum is out of range");
}

void require_known_enums(const push::Request& request) {
    using client::Encryption;
    using client::ExtraFiles;
    using client::Network;
    const auto* const setup = std::get_if<push::Setup>(&request);
    if (setup == nullptr) return;
    require_one_of(setup->rules.extra, {ExtraFiles::kMove, ExtraFiles::kDelete, ExtraFiles::kKeep});
    require_one_of(setup->network.profile, {Network::kFleet, Network::kWan, Network::kInternet});
    require_one_of(setup->network.encryption,
                   {Encryption::kRequired, Encryption::kAllowed, Encryption::kOff});
}

void require_known_enums(const push::Reply& reply) {
    using push::Outcome;
    using Step = push::Progress::Step;
    if (const auto* const progress = std::get_if<push::Progress>(&reply))
        require_one_of(progress->step, {Step::kChecking, Step::kWaiting, Step::kDownloading});
    if (const auto* const done = std::get_if<push::Done>(&reply))
        require_one_of(done->outcome, {Outcome::kCreated, Outcome::kReplaced, Outcome::kUnchanged,
                                       Outcome::kSource, Outcome::kNotInstalled});
    // The code of a failure becomes the origin's exit code, so it must not be kDone.
    if (const auto* const failed = std::get_if<push::Failed>(&reply))
        require_one_of(failed->code, {ExitCode::kFailed, ExitCode::kUsage, ExitCode::kBadTorrent,
                                      ExitCode::kNoPeer, ExitCode::kFileSystem, ExitCode::kMismatch,
                                      ExitCode::kRefused, ExitCode::kInterrupted});
}

template <auto kDecode, auto kEncode>
bool read_push_message(std::string_view bytes) {
    decltype(kDecode(bytes)) message;
    if (!takes([&] { message = kDecode(bytes); }) || !message) return false;
    require_known_enums(*message);
    const std::string line = kEncode(*message);
    require(line.starts_with(push::kMarker) && line.find('\n') == line.size() - 1,
            "an encoded message is not exactly one line");
    const auto again = kDecode(line);
    require(again && kEncode(*again) == line, "a message changes when it is encoded and decoded");
    return true;
}

/// Replaces or removes one value of a message. Most changes of single bytes only make the JSON invalid.
std::string change_push_message(const std::string& bytes, const std::string& other, std::mt19937& random) {
    using nlohmann::json;
    static const json values = json::parse(
        R"([0, 1, 2, 3, 4, 5, 7, -1, 256, 65536, 2147483648, 4294967296, 18446744073709551615, -9223372036854775808,
            0.5, 1e300, true, null, "", "\n", "AA==", "::", "[::1]:0", "10.0.0.1/8", [], [[]], [""], {}])");
    json message = json::parse(bytes.substr(std::min(bytes.find('{'), bytes.size())), nullptr, false);
    if (!message.is_object() || message.empty()) return other;
    for (json* parent = &message;;) {
        const auto child = std::next(parent->begin(), static_cast<std::ptrdiff_t>(random() % parent->size()));
        if (child->is_structured() && !child->empty() && random() % 4 != 0) {
            parent = &*child;
            continue;
        }
        if (random() % 8 == 0)
            parent->erase(child);
        else
            *child = values[random() % values.size()];
        return std::string(push::kMarker) + message.dump();
    }
}

/// The first byte is the buffer's limit, and the second is one less than the size of each read.
bool read_push_lines(std::string_view bytes) {
    if (bytes.size() < 2) return false;
    const std::size_t limit = static_cast<unsigned char>(bytes[0]);
    const std::size_t step = static_cast<unsigned char>(bytes[1]) + 1U;
    bytes.remove_prefix(2);
    push::LineBuffer buffer(limit);
    std::string_view rest = bytes;
    for (std::size_t at = 0; at < bytes.size(); at += step)
        for (const std::string& line : buffer.add(bytes.substr(at, step))) {
            const std::size_t end = rest.find('\n');
            require(end != std::string_view::npos, "an unfinished line is returned");
            const std::string_view sent = rest.substr(0, end);
            require(sent.size() <= limit ? sent == line : sent.ends_with(line), "a line is changed");
            require(line.size() <= limit + 2 * step, "the buffer grows beyond its limit");
            rest.remove_prefix(end + 1);
        }
    require(rest.find('\n') == std::string_view::npos, "a complete line is not returned");
    return true;
}

client::TreeListing sample_listing() {
    return {{"", {S_IFDIR, 01777, 0}},
            {"file", {S_IFREG, 0600, 1'700'000'000'123'456'789}},
            {"link", {S_IFLNK, 0777, -1}}};
}

bool read_push_attributes(std::string_view bytes) {
    const client::TreeListing before = sample_listing();
    client::TreeListing listing = before;
    if (!takes([&] { client::decode_attributes(bytes, listing); })) return false;
    const std::string encoded = client::encode_attributes(listing);
    require(encoded.size() == bytes.size(), "attributes for another number of entries are accepted");
    client::TreeListing again = before;
    client::decode_attributes(encoded, again);
    for (const auto& [path, entry] : listing) {
        require(entry.type == before.at(path).type && entry.mode <= (S_ISVTX | ACCESSPERMS),
                "attributes set a type, setuid or setgid");
        require(entry.mode == again.at(path).mode && entry.modified_ns == again.at(path).modified_ns,
                "attributes change when they are encoded and decoded");
    }
    return true;
}

bool read_chmod_rules(std::string_view text) {
    manifest::ChmodRules rules;
    if (!takes([&] { rules.add(text, 022); })) return false;
    const bool only_removes = text.find_first_of("+=01234567") == std::string_view::npos;
    const bool single = text.find(',') == std::string_view::npos;
    for (const mode_t mode : {0U, 0600U, 0644U, 0750U, 01777U})
        for (const bool directory : {false, true}) {
            const mode_t result = rules.apply(mode, directory);
            require(result <= (S_ISVTX | ACCESSPERMS), "a rule sets a type, setuid or setgid");
            require(!only_removes || (result & ~mode) == 0, "a rule with '-' adds a permission");
            if (single && text.starts_with(directory ? 'F' : 'D'))
                require(result == mode, "a rule applies to the wrong type of entry");
        }
    return true;
}

struct stat sample_status(mode_t type) {
    struct stat status {};
    status.st_mode = type;
    status.st_ino = 12;
    status.st_size = 34;
    status.st_mtim = {56, 78};
    return status;
}

bool read_push_record(std::string_view bytes) {
    using client::FileSet;
    using std::string_view_literals::operator""sv;
    const FileSet record = FileSet::decode(bytes);
    const std::string encoded = record.encode();
    require(FileSet::decode(encoded).encode() == encoded, "a record changes when it is encoded and decoded");
    FileSet copy;
    copy.add_if(record, [](std::string_view) { return true; });
    require(copy.encode() == encoded, "a copy of a record loses entries");
    // A push deletes the files in its record, so a longer path that was cut off must not count as this one.
    if (record.contains("sub/file", sample_status(S_IFREG)))
        require(bytes.find("12,34,56.000000078 sub/file\0"sv) != std::string_view::npos,
                "a record contains a file that it does not list");
    return encoded != FileSet().encode();
}

std::vector<std::string> push_records() {
    client::FileSet record;
    record.add("sub", sample_status(S_IFDIR));
    record.add("sub/file with\nline break", sample_status(S_IFREG));
    const std::string first = record.encode();
    record.add("sub/file", sample_status(S_IFREG));
    return {first, record.encode()};
}

std::vector<std::string> push_requests() {
    push::Setup setup;
    setup.directory = "~/caf\xe9";  // not UTF-8
    setup.name = "model";
    setup.key = std::string(32, 'k');
    setup.source = {"boot", {1, 2, 3, true}, {{1, 4, 5, false}}};
    setup.network.peers_from = {IpNetwork::parse("fd00::/64").value()};
    setup.origin_addresses = {IpAddress::parse("10.0.0.1").value()};
    setup.timeout_ms = 60'000;
    setup.rules.selection.filter = {{"*.bin"}, {"/private", "**/\xff"}, true};
    setup.rules.selection.only = {"sub/config"};
    const push::Content content{"d4:infodee", std::string(10, 'a')};
    return {push::encode_request(push::Heartbeat{}), push::encode_request(setup),
            push::encode_request(content),
            push::encode_request(push::Peers{{Endpoint::parse("[fd00::2]:6881").value()}})};
}

std::vector<std::string> push_replies() {
    const Endpoint host = Endpoint::parse("10.0.0.2:6881").value();
    const push::Done done{push::Outcome::kReplaced,      "/srv/model", 5, "a differs",
                          {1, "/srv/model.extra", 2, 3}, "/data/model"};
    std::vector<std::string> lines{"banner without a line break" + push::encode_reply(push::Hello{})};
    for (const push::Reply& reply : std::vector<push::Reply>{
             push::Heartbeat{}, push::NeedsProgram{}, push::NeedsArchive{}, push::NeedsIndex{},
             push::RelayReady{1, "", {{"eth0", host.address}}}, push::RelayProgress{},
             push::TunnelData{1, "bytes"}, push::Ready{{host}, {host.address}}, push::Progress{},
             push::Warning{"two\nlines"}, done, push::Failed{ExitCode::kFileSystem, "no space"}})
        lines.push_back(push::encode_reply(reply));
    return lines;
}

std::vector<std::string> push_streams() {
    return {"\x08\x02short\n\na line that is longer than the limit\nunfinished",
            "\xff\x40" + push::encode_reply(push::Hello{})};
}

}  // namespace

std::vector<Reader> push_readers() {
    return {{"push_request", read_push_message<push::decode_request, push::encode_request>, push_requests,
             change_push_message},
            {"push_reply", read_push_message<push::decode_reply, push::encode_reply>, push_replies,
             change_push_message},
            {"push_lines", read_push_lines, push_streams},
            {"push_attributes", read_push_attributes,
             [] { return std::vector<std::string>{client::encode_attributes(sample_listing())}; }},
            {"chmod_rules", read_chmod_rules,
             [] {
                 return std::vector<std::string>{"D750,F640", "a+rX,go-w",  "Fu=rw",
                                                 "D+t",       "ug-s,o-rwx", "1777"};
             }},
            {"push_record", read_push_record, push_records}};
}

}  // namespace shoal::fuzz
