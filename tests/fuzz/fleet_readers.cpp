#include <sys/mman.h>
#include <sys/stat.h>

#include "common/fleet/fleet.hpp"
#include "common/fleet/secret_text.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/posix/file_io.hpp"
#include "tests/fuzz/reader.hpp"

namespace shoal::fuzz {
namespace {

/// The secrets of the samples consist of this text, which no error message may contain.
constexpr std::string_view kSecretDigits = "5ec2e75e";

fleet::FleetFile parse_fleet_text(std::string_view text) {
    const FileDescriptor file(::memfd_create("fleet", MFD_CLOEXEC));
    require(::fchmod(file.get(), S_IRUSR) == 0 && write_all(file.get(), text) == 0,
            "cannot create a file in memory");
    return fleet::read_fleet_file("/proc/self/fd/" + std::to_string(file.get()));
}

bool read_fleet_text(std::string_view text) {
    fleet::FleetFile file;
    try {
        file = parse_fleet_text(text);
    } catch (const Error& error) {
        require(std::string_view(error.what()).find(kSecretDigits) == std::string_view::npos,
                "an error message quotes a secret");
        return false;
    }
    require(!file.trackers.empty() && !file.secrets.empty() && file.secrets.size() <= fleet::kMaxSecrets,
            "a fleet has no tracker, no secret or too many secrets");
    const std::string written = fleet::fleet_file_text(file);
    require(fleet::fleet_file_text(parse_fleet_text(written)) == written,
            "a fleet file changes when it is written and read");
    const fleet::Fleet members(file, 1);
    require(members.bearer_of(members.api_token()) == fleet::Bearer::kHost, "a fleet refuses its own hosts");
    require(!members.accepts_announce("", IpAddress::v4({})), "a fleet accepts an announce without a key");
    for (const std::string& tracker : file.trackers)
        require(!members.announce_url(tracker).empty(), "a fleet does not recognise its own tracker");
    return true;
}

std::vector<std::string> fleet_texts() {
    std::string digits;
    while (digits.size() < 64) digits += kSecretDigits;
    fleet::FleetFile file;
    file.trackers = {"http://10.0.0.1:6969/announce"};
    file.secrets = {std::string(fleet::kSecretPrefix) + digits};
    file.operator_token_sha256 = std::string(64, 'a');
    const std::string smallest = fleet::fleet_file_text(file);
    file.trackers.emplace_back("https://[fd00::1]/announce");
    file.secrets.resize(fleet::kMaxSecrets, file.secrets.front());
    file.read_token_sha256 = std::string(64, 'b');
    file.root_keys = {"RW" + std::string(54, 'A')};
    file.clients = {{"nas", IpNetwork::parse("10.0.0.50").value(), digits.substr(0, fleet::kKeyLength)},
                    {"lab-2", IpNetwork::parse("fd00::/64").value(), std::string(fleet::kKeyLength, 'c')}};
    return {smallest, fleet::fleet_file_text(file)};
}

}  // namespace

std::vector<Reader> fleet_readers() {
    return {{"fleet_file", read_fleet_text, fleet_texts}};
}

}  // namespace shoal::fuzz
