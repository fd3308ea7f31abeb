#include "client/join/known_hosts.hpp"

#include <unistd.h>

#include "common/posix/file_io.hpp"
#include "common/posix/user_directories.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"

namespace shoal::client::join {

namespace {

std::filesystem::path logins_path() {
    return user_directory("XDG_STATE_HOME", ".local/state") / "shoal-tracker/logins-1.json";
}

}  // namespace

KnownHosts::KnownHosts() {
    constexpr std::size_t kMaxBytes = 64 << 20;
    if (exists(logins_path())) logins_ = try_parse_json(read_file(logins_path(), kMaxBytes));
    if (!logins_.is_object()) logins_ = nlohmann::json::object();
}

push::Host KnownHosts::login_of(const nlohmann::json& listed) const {
    if (const auto known = logins_.find(listed.at("host").get<std::string>()); known != logins_.end())
        return {known->at("name"), known->at("address"), known->at("user"), known->at("port"),
                known->at("identity")};
    // The host has chosen it, and a launcher must not take it for anything but a name.
    const std::string name = listed.at("name");
    if (name.empty() || name.starts_with('-') ||
        lower_case(name).find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-") != std::string::npos)
        throw Error(ExitCode::kUsage, "the host '" + printable(name) + "'",
                    "has no host name that ssh can use",
                    "name the hosts with --hosts, or leave it out with --except");
    return {name, name};
}

void KnownHosts::remember(const std::string& id, const push::Host& login) {
    logins_[id] = {{"name", login.name},
                   {"address", login.address},
                   {"user", login.user},
                   {"port", login.port},
                   {"identity", login.identity_file}};
}

void KnownHosts::save() const {
    const std::filesystem::path path = logins_path();
    if (logins_.empty()) {
        remove(path);
        ::rmdir(path.parent_path().c_str());
        return;
    }
    make_directories(path.parent_path());
    write_file_atomically(path, dump_json(logins_), Overwrite::kYes, 0600);
}

}  // namespace shoal::client::join
