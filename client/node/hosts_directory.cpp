#include "client/node/hosts_directory.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <exception>

#include "client/node/hosts_file.hpp"
#include "client/node/later_directories.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/list_directory.hpp"
#include "common/text/url_secrets.hpp"

namespace shoal::node {
namespace {

namespace fs = std::filesystem;

constexpr const char* kHostsFile = "hosts.toml";
constexpr std::size_t kMaxFileBytes = 1 << 20;

/// Another program manages what a link leads to, and the target may not be visible in this container.
bool is_linked(const fs::path& registry) {
    return fs::is_symlink(registry) || fs::is_symlink(registry / kHostsFile);
}

HostsEntry read_entry(const fs::path& registry) {
    HostsEntry entry{fs::is_directory(registry), std::nullopt};
    if (fs::exists(registry / kHostsFile)) entry.text = read_file(registry / kHostsFile, kMaxFileBytes);
    return entry;
}

/// The file may hold credentials, so the new one is private until it has the mode and owner of the old one.
void replace_text(const fs::path& path, const std::string& text) {
    struct stat old {};
    const bool existed = ::stat(path.c_str(), &old) == 0;
    const fs::path next = path.parent_path() / ".hosts.toml.shoal";
    write_file_atomically(next, text, Overwrite::kYes, 0600);
    if (::chmod(next.c_str(), existed ? old.st_mode & ACCESSPERMS : 0644) == 0 &&
        (!existed || ::chown(next.c_str(), old.st_uid, old.st_gid) == 0) &&
        ::rename(next.c_str(), path.c_str()) == 0)
        return;
    const int reason = errno;
    ::unlink(next.c_str());
    throw file_error(path.string(), reason);
}

void write_entry(const fs::path& registry, const HostsEntry& before, const HostsEntry& after) {
    if (before == after) return;
    if (after.text) {
        make_directories(registry);
        return replace_text(registry / kHostsFile, *after.text);
    }
    fs::remove(registry / kHostsFile);
    if (!after.has_directory && fs::is_empty(registry)) fs::remove(registry);
}

std::string without_white_space(std::string text) {
    std::erase_if(text, [](char letter) { return letter == '\n' || letter == '\r' || letter == ' '; });
    return text;
}

/// Whether `trusted` has one of the certificates in a file of the node. The container may lack that file, and
/// then it suffices that the operator has added any authority.
bool trusts_authority(const std::string& trusted, const fs::path& file) {
    if (trusted.empty()) return false;
    if (!fs::is_regular_file(file)) return true;
    const std::string all = without_white_space(trusted);
    const std::string own = without_white_space(read_file(file, kMaxFileBytes));
    for (std::size_t at = 0; (at = own.find("BEGINCERTIFICATE", at)) != std::string::npos; ++at)
        if (all.find(own.substr(at, own.find("-----END", at) - at)) != std::string::npos) return true;
    return false;
}

/// Throws Error (kUsage) unless the mirror reaches the registry as containerd does. Otherwise a pull would
/// first fail at the mirror, or the mirror would send it, with its credentials, to another server.
void require_same_access(const fs::path& directory, const std::string& text, const LocalMirror& mirror) {
    const std::string registry = registry_of_directory(directory.filename());
    if (mirror.upstreams.contains(registry)) return;
    const RegistryAccess access = registry_access(text, registry, mirror.url);
    if (!access.special_key.empty())
        throw Error(ExitCode::kUsage, kHostsFile,
                    fmt::format("the mirror has no equivalent of its setting '{}'", access.special_key));
    if (const std::string host = without_url_secrets(access.other_host); !host.empty())
        throw Error(ExitCode::kUsage, kHostsFile, "containerd pulls from " + host,
                    registry == kAllRegistries ? "give each registry to mirror its own directory"
                                               : fmt::format("add the upstream {}={}", registry, host));
    const auto is_trusted = [&](const std::string& file) {
        return trusts_authority(mirror.authorities, directory / file);
    };
    if (!access.authorities.empty() && std::ranges::none_of(access.authorities, is_trusted))
        throw Error(ExitCode::kUsage, (directory / access.authorities.front()).string(),
                    "the mirror does not trust this authority", "add it to the chart's extraCaCerts");
}

/// Throws Error (kUsage) if the mirror must not serve this registry.
HostsEntry merged_entry(const fs::path& registry, const HostsEntry& original, const LocalMirror& mirror) {
    HostsEntry merged = with_mirror(original, mirror.url, list_if_directory(registry));
    if (merged != original) require_same_access(registry, merged.text.value_or(""), mirror);
    return merged;
}

/// Returns why the registry is not mirrored, or nothing.
std::string extend_entry(const fs::path& registry, const LocalMirror& mirror) {
    if (is_linked(registry)) return "it or its hosts.toml is a symbolic link";
    if (fs::is_regular_file(registry)) return {};
    const HostsEntry present = read_entry(registry);
    HostsEntry wanted = without_mirror(present);
    std::string why;
    try {
        wanted = merged_entry(registry, wanted, mirror);
    } catch (const Error& refusal) {
        why = refusal.what();
    }
    write_entry(registry, present, wanted);
    return why;
}

void restore_entry(const fs::path& registry) {
    if (is_linked(registry)) return;
    const HostsEntry present = read_entry(registry);
    write_entry(registry, present, without_mirror(present));
}

}  // namespace

std::vector<std::string> add_mirror(const fs::path& directory, const std::vector<fs::path>& later,
                                    const LocalMirror& mirror) {
    std::vector<std::string> notes;
    const auto note = [&](const std::string& name, const std::string& why) {
        if (!why.empty()) notes.push_back(fmt::format("{} is not mirrored: {}", name, why));
    };
    for (const std::string& name : list_if_directory(directory))
        if (name != kAllRegistries && !is_registry_link(directory / name))
            note(name, extend_entry(directory / name, mirror));

    const fs::path others = directory / kAllRegistries;
    RegistryLinks links;
    try {
        // A `_default` that the node already had hides the later directories without shoal too.
        if (!is_linked(others) && !without_mirror(read_entry(others)).has_directory)
            links = hidden_registries(directory, later);
    } catch (const Error& refusal) {
        note(kAllRegistries, refusal.what());
        restore_entry(others);
        set_registry_links(directory, {});
        return notes;
    }
    set_registry_links(directory, links);
    for (const auto& [name, target] : links) note(name, "its settings are in " + target.string());
    note(kAllRegistries, extend_entry(others, mirror));
    return notes;
}

void remove_mirror(const fs::path& directory) {
    std::exception_ptr first_failure;
    for (const std::string& name : list_if_directory(directory)) {
        try {
            restore_entry(directory / name);
        } catch (const std::exception&) {
            if (!first_failure) first_failure = std::current_exception();
        }
    }
    if (first_failure) std::rethrow_exception(first_failure);
    set_registry_links(directory, {});
}

}  // namespace shoal::node
