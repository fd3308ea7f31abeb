#include <sys/mman.h>
#include <unistd.h>

#include <filesystem>
#include <memory>
#include <sstream>

#include "client/channels/follow/follow_hooks.hpp"
#include "client/channels/follow/follow_record.hpp"
#include "client/content/resume_record.hpp"
#include "client/daemon/state/state_store.hpp"
#include "common/base/digest.hpp"
#include "common/cli/config_file.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/text/hex.hpp"
#include "manifest/each/made_record.hpp"
#include "tests/fuzz/reader.hpp"
#include "tracker/access/access_lists.hpp"

namespace shoal::fuzz {
namespace {

/// What is read, written and read again is the same: a record that changed so would change at every start.
template <typename Read>
bool keeps(std::string_view bytes, const Read& read) {
    return takes([&] {
        const std::string text = write_record(read(std::string(bytes)));
        require(write_record(read(text)) == text, "a record is another one when it is written and read");
    });
}

bool read_configuration(std::string_view text) {
    CLI::App app;
    std::string name;
    int count = 0;
    int width = 0;
    std::vector<std::string> sites;
    app.set_config("--config", "it");
    app.add_option("--name", name);
    app.add_option("--count", count)->check(CLI::Range(0, 9));
    app.add_option("--site", sites)->allow_extra_args(false);
    app.add_flag("--quiet");
    app.add_subcommand("list")->add_option("--width", width);
    std::istringstream input{std::string(text)};
    const ConfigFile file(app);
    const bool taken = takes([&] { file.from_config(input); });
    require(!taken || (count >= 0 && count <= 9), "a value that the option does not take");
    return taken;
}

bool read_access_lists(std::string_view text) {
    const FileDescriptor file(::memfd_create("list", MFD_CLOEXEC));
    require(::write(file.get(), text.data(), text.size()) == static_cast<ssize_t>(text.size()),
            "a file in memory");
    const std::filesystem::path path = "/proc/self/fd/" + std::to_string(file.get());
    const bool hashes = takes([&] { tracker::read_allow_list(path); });
    const bool keys = takes([&] { tracker::read_keys(path); });
    return takes([&] { tracker::read_tokens(path); }) || hashes || keys;
}

bool read_torrent_state(std::string_view text) {
    return keeps(text, daemon::read_record);
}

bool read_session_state(std::string_view text) {
    return keeps(text, daemon::read_session_record);
}

bool read_follow_state(std::string_view text) {
    const bool hooks = takes([&] { daemon::read_hooks(std::string(text)); });
    return keeps(text, daemon::read_follow_record) || hooks;
}

/// What stands before the digest.
std::string resume_title() {
    const std::string empty = client::encode_resume_record({});
    return empty.substr(0, empty.find('\n') + 1);
}

constexpr std::size_t kDigest = 32;

/// Of a record only what its digest covers: no fuzzer guesses a digest.
bool read_resume(std::string_view content) {
    std::string digest(kDigest, '\0');
    read_hex(sha256_hex(content), {reinterpret_cast<std::uint8_t*>(digest.data()), digest.size()});
    const auto record = client::decode_resume_record(resume_title() + digest + std::string(content));
    if (!record) return false;
    const std::string bytes = client::encode_resume_record(*record);
    const auto again = client::decode_resume_record(bytes);
    require(again && client::encode_resume_record(*again) == bytes,
            "a resume record is another one when it is written and read");
    return true;
}

bool read_made(std::string_view text) {
    const each::MadeRecord record = each::read_record(text, "settings");
    require(each::read_record(each::write_record(record, "settings"), "settings").size() == record.size(),
            "a record of manifests loses some");
    return !record.empty();
}

daemon::TorrentRecord torrent() {
    daemon::TorrentRecord record;
    record.hash = std::string(40, 'c');
    record.name = "caf\xe9";  // not UTF-8
    record.folder = "/srv";
    record.restore({.placed = {true, false}});
    record.trackers = {{"http://a/announce"}};
    record.file_choices = {-2, 0, 1};
    record.have = {true, false, true};
    record.settings.labels = {"a"};
    return record;
}

daemon::FollowRecord followed() {
    daemon::FollowRecord record;
    record.root = "d\xff";
    record.folder = "/srv/model";
    record.labels = {"canary"};
    daemon::LocalRelease release;
    release.name = {43, {}};
    release.hash = std::string(40, 'a');
    release.folder = "43";
    release.root = "43/today";
    record.releases.add(release);
    record.told = release.name;
    return record;
}

std::string resume() {
    client::ResumeRecord record;
    record.have = {true, false, true};
    record.stamps = {std::nullopt, FileStamp{5, 6, 7, 8}};
    record.file_choices = {0, 1};
    return client::encode_resume_record(record).substr(resume_title().size() + kDigest);
}

}  // namespace

std::vector<Reader> file_readers() {
    return {{"configuration", read_configuration,
             [] {
                 return std::vector<std::string>{
                     "name = \"a\"\ncount = 5\nsite = [\"b\", 1.5]\nquiet = true\n[list]\nwidth = 3\n"};
             }},
            {"access_lists", read_access_lists,
             [] {
                 return std::vector<std::string>{std::string(40, 'a') + " name # comment\n",
                                                 "12345678 key\n\nabc-_efgh other\n",
                                                 "publish 12345678 name\nread 123456789 other\n"};
             }},
            {"torrent_state", read_torrent_state,
             [] { return std::vector<std::string>{write_record(torrent())}; }},
            {"session_state", read_session_state,
             [] {
                 daemon::SessionRecord record;
                 record.changes.limit_down = 5;
                 return std::vector<std::string>{write_record(record)};
             }},
            {"follow_state", read_follow_state,
             [] {
                 return std::vector<std::string>{
                     write_record(followed()),
                     daemon::write_hooks({"/bin/check it", "/bin/switch", 5, "mark"})};
             }},
            {"resume_record", read_resume, [] { return std::vector<std::string>{resume()}; }},
            {"made_record", read_made, [] {
                 const each::MadeRecord record{{"a b", {"stamp", {5, 6}, 7, std::string(40, 'a'), ""}}};
                 return std::vector<std::string>{each::write_record(record, "settings")};
             }}};
}

}  // namespace shoal::fuzz
