#include "client/channels/init/fleet_setup.hpp"

#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <functional>

#include "client/channels/publish/key_files.hpp"
#include "client/fleet/operator_files.hpp"
#include "common/base/digest.hpp"
#include "common/base/error.hpp"
#include "common/fleet/fleet.hpp"
#include "common/fleet/tracker_certificate.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/local_user.hpp"
#include "common/text/text.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

using fleet::FleetFile;
using fleet::StandardClient;

constexpr unsigned kPrivateFile = 0600;
constexpr unsigned kPrivateDirectory = 0700;
constexpr unsigned kFileOfServices = 0640;

/// Whether the packaged services read the fleet file through this group.
bool is_group_of_services(gid_t id) {
    return find_group("shoal-fleet") == id;
}

/// Returns the SHA-256 of the new token.
std::string create_token(const fs::path& path) {
    const std::string token = fleet::new_secret();
    write_file_atomically(path, token + "\n", Overwrite::kYes, kPrivateFile);
    return sha256_hex(token);
}

/// For curl, Prometheus and other programs that reach the tracker with TLS.
void write_authorities(const OperatorFiles& files, const FleetFile& file) {
    write_file_atomically(files.directory / "tracker-ca.pem", fleet::tracker_authorities(file),
                          Overwrite::kYes, kPrivateFile);
}

/// The new file keeps the owner, group and mode of the old one, on which the services' access depends.
/// Only the user's primary group, which nobody has chosen and all users may share, loses its access.
void edit_fleet_file(const fs::path& link_or_file, const std::function<void(FleetFile&)>& edit) {
    const fs::path path = fs::canonical(link_or_file);
    const FileDescriptor directory = open_directory(path.parent_path());
    if (directory.get() < 0 || ::flock(directory.get(), LOCK_EX) != 0)
        throw file_error(path.parent_path().string(), errno);
    FleetFile file = fleet::read_fleet_file(path);
    edit(file);
    struct stat old {};
    if (::stat(path.c_str(), &old) != 0) throw file_error(path.string(), errno);
    if (old.st_gid == ::getegid() && !is_group_of_services(old.st_gid)) old.st_mode &= S_IRWXU;
    const fs::path next = path.parent_path() / fmt::format(".{}.new", path.filename().string());
    write_file_atomically(next, fleet::fleet_file_text(file), Overwrite::kYes, kPrivateFile);
    if (::chown(next.c_str(), old.st_uid, old.st_gid) != 0 ||
        ::chmod(next.c_str(), old.st_mode & ACCESSPERMS) != 0 || ::rename(next.c_str(), path.c_str()) != 0) {
        const int error = errno;
        ::unlink(next.c_str());
        throw file_error(path.string(), error);
    }
    sync_folder(path.parent_path());
    if (const OperatorFiles files(link_or_file); fs::is_directory(files.directory))
        write_authorities(files, file);
}

fs::path client_url_file(const fs::path& path, const std::string& name) {
    return OperatorFiles(path).directory / (name + ".url");
}

fs::path publisher_token_file(const fs::path& path, const std::string& name) {
    return OperatorFiles(path).directory / (name + ".publish.token");
}

void require_operator_files(const OperatorFiles& files) {
    if (!fs::is_directory(files.directory))
        throw Error(ExitCode::kUsage, files.directory.string(), "it is missing",
                    "run this command where 'shoal init' ran");
}

}  // namespace

void create_fleet(const fs::path& path, const std::vector<std::string>& trackers, bool tls) {
    FleetFile file;
    file.tls = tls;
    for (const std::string& url : trackers) {
        const auto tracker = fleet::normalized_tracker(url);
        if (!tracker)
            throw Error(ExitCode::kUsage, "--tracker", fmt::format("'{}' is not a tracker's HTTP URL", url),
                        "write it like http://10.0.0.1:6969/announce, without a key or password");
        if (std::ranges::count(file.trackers, *tracker) == 0) file.trackers.push_back(*tracker);
    }
    const OperatorFiles files(path);
    for (const fs::path& existing : {path, files.directory})
        if (fs::exists(fs::symlink_status(existing)))
            throw Error(ExitCode::kFileSystem, existing.string(),
                        "it exists already, and is never overwritten", "choose another directory with -o");
    make_directories(path.parent_path());
    if (::mkdir(files.directory.c_str(), kPrivateDirectory) != 0)
        throw file_error(files.directory.string(), errno);
    try {
        const std::string root = write_public_key(create_key(files.root_key, files.root_public_key));
        create_key(files.publisher_key, files.publisher_public_key);
        file.root_keys.emplace_back(split_at(root, '\n').at(1));
        file.operator_token_sha256 = create_token(files.token);
        file.read_token_sha256 = create_token(files.read_token);
        file.secrets = {fleet::new_secret()};
        write_authorities(files, file);
        write_file_atomically(path, fleet::fleet_file_text(file), Overwrite::kNo, kPrivateFile);
    } catch (const Error&) {
        delete_recursively(files.directory);
        throw;
    }
    struct stat created {};
    if (::stat(path.c_str(), &created) != 0) throw file_error(path.string(), errno);
    if (!is_group_of_services(created.st_gid)) return;
    if (const int error = change_mode(path, kFileOfServices)) throw file_error(path.string(), error);
}

void set_fleet_tls(const fs::path& path, bool tls) {
    edit_fleet_file(path, [&](FleetFile& file) { file.tls = tls; });
}

std::size_t add_secret(const fs::path& path) {
    std::size_t count = 0;
    edit_fleet_file(path, [&](FleetFile& file) {
        if (file.secrets.size() == fleet::kMaxSecrets)
            throw Error(ExitCode::kUsage, path.string(),
                        fmt::format("it has the maximum of {} secrets", fleet::kMaxSecrets),
                        "copy it to all hosts, and run 'shoal init --retire-secrets' first");
        file.secrets.push_back(fleet::new_secret());
        count = file.secrets.size();
    });
    return count;
}

std::size_t retire_secrets(const fs::path& path) {
    std::size_t count = 0;
    edit_fleet_file(path, [&](FleetFile& file) {
        count = file.secrets.size() - 1;
        if (count == 0)
            throw Error(ExitCode::kUsage, path.string(), "it has only one secret",
                        "run 'shoal init --add-secret' first, and copy the file to all hosts");
        file.secrets.erase(file.secrets.begin(), file.secrets.end() - 1);
    });
    return count;
}

void replace_tokens(const fs::path& path) {
    edit_fleet_file(path, [files = OperatorFiles(path)](FleetFile& file) {
        require_operator_files(files);
        file.operator_token_sha256 = create_token(files.token);
        file.read_token_sha256 = create_token(files.read_token);
    });
}

fs::path admit_client(const fs::path& path, const std::string& client) {
    std::string_view rest = client;
    const std::string name(take_until(rest, '='));
    const auto address = IpNetwork::parse(rest);
    if (!fleet::is_client_name(name) || !address)
        throw Error(ExitCode::kUsage, "--admit", fmt::format("'{}' is not NAME=ADDRESS", client),
                    "write it like nas=10.0.0.50; a name has letters, digits, '-' and '_'");
    if (address->prefix_bits == 0)
        throw Error(ExitCode::kUsage, "--admit", "this network would admit everyone",
                    "name the client's address");
    fs::path urls = client_url_file(path, name);
    edit_fleet_file(path, [&](FleetFile& file) {
        if (std::ranges::count(file.clients, name, &StandardClient::name) != 0)
            throw Error(ExitCode::kUsage, "--admit", fmt::format("'{}' is admitted already", name),
                        "choose another name, or remove it first with --revoke");
        file.clients.push_back({name, *address, fleet::new_announce_key()});
        std::string text;
        for (const std::string& tracker : file.trackers)
            text += fmt::format("{}/{}\n", tracker, file.clients.back().key);
        if (::mkdir(urls.parent_path().c_str(), kPrivateDirectory) != 0 && errno != EEXIST)
            throw file_error(urls.parent_path().string(), errno);
        write_file_atomically(urls, text, Overwrite::kYes, kPrivateFile);
    });
    return urls;
}

fs::path add_publisher(const fs::path& path, const std::string& name) {
    if (!fleet::is_client_name(name))
        throw Error(ExitCode::kUsage, "--publish-token", fmt::format("'{}' is not a name", name),
                    "use letters, digits, '-' and '_'");
    edit_fleet_file(path, [&](FleetFile& file) {
        require_operator_files(OperatorFiles(path));
        file.publishers[name] = create_token(publisher_token_file(path, name));
    });
    return publisher_token_file(path, name);
}

void revoke(const fs::path& path, const std::string& name) {
    edit_fleet_file(path, [&](FleetFile& file) {
        const auto is_named = [&](const StandardClient& one) { return one.name == name; };
        if (std::erase_if(file.clients, is_named) + file.publishers.erase(name) == 0)
            throw Error(ExitCode::kUsage, "--revoke", fmt::format("no client or token is named '{}'", name),
                        fmt::format("the names are in the tables at the end of {}", path.string()));
    });
    delete_recursively(client_url_file(path, name));
    delete_recursively(publisher_token_file(path, name));
}

}  // namespace shoal::client
