#include "client/node/hosts_directory.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <exception>

#include "client/node/hosts_file.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/url_secrets.hpp"

namespace shoal::node {
namespace {

namespace fs = std::filesystem;

constexpr const char* kHostsFile = "hosts.toml";
constexpr const char* kAllRegistries = "_default";

std::vector<std::string> names_in(const fs::path& directory) {
    std::vector<std::string> names;
    if (!fs::is_directory(directory)) return names;
    for (const fs::directory_entry& entry : fs::directory_iterator(directory))
        names.push_back(entry.path().filename());
    std::ranges::sort(names);
    return names;
}

/// Another program manages what a link leads to, and the target may not be visible in this container.
bool is_linked(const fs::path& registry) {
    return fs::is_symlink(registry) || fs::is_symlink(registry / kHostsFile);
}

HostsEntry read_entry(const fs::path& registry) {
    constexpr std::size_t kMaxBytes = 1 << 20;
    HostsEntry entry{fs::is_directory(registry), std::nullopt};
    if (fs::exists(registry / kHostsFile)) entry.text = read_file(registry / kHostsFile, kMaxBytes);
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

/// Throws Error (kUsage) if the mirror must not serve this registry.
HostsEntry merged_entry(const fs::path& directory, const HostsEntry& original,
                        const remote::MirrorState& mirror) {
    const std::string registry = registry_of_directory(directory.filename());
    const auto server = other_server(original.text.value_or(""), registry);
    // The mirror would send the pull, and its credentials, to another server than containerd does.
    if (server && std::ranges::count(mirror.upstreams, registry, &remote::MirrorUpstream::name) == 0)
        throw Error(ExitCode::kUsage, kHostsFile, "its server is " + without_url_secrets(*server),
                    registry == kAllRegistries
                        ? "give each registry to mirror its own directory"
                        : fmt::format("add the upstream {}={}", registry, without_url_secrets(*server)));
    return with_mirror(original, remote::mirror_url(mirror.address), names_in(directory));
}

}  // namespace

std::vector<std::string> add_mirror(const fs::path& directory, const remote::MirrorState& mirror) {
    std::vector<std::string> names = names_in(directory);
    if (std::ranges::count(names, kAllRegistries) == 0) names.emplace_back(kAllRegistries);
    std::vector<std::string> notes;
    for (const std::string& name : names) {
        const fs::path registry = directory / name;
        if (is_linked(registry)) {
            notes.push_back(name + " is not mirrored: it or its hosts.toml is a symbolic link");
        } else if (!fs::is_regular_file(registry)) {
            const HostsEntry present = read_entry(registry);
            HostsEntry wanted = without_mirror(present);
            try {
                wanted = merged_entry(registry, wanted, mirror);
            } catch (const Error& refusal) {
                notes.push_back(fmt::format("{} is not mirrored: {}", name, refusal.what()));
            }
            write_entry(registry, present, wanted);
        }
    }
    return notes;
}

void remove_mirror(const fs::path& directory) {
    std::exception_ptr first_failure;
    for (const std::string& name : names_in(directory)) {
        try {
            if (is_linked(directory / name)) continue;
            const HostsEntry present = read_entry(directory / name);
            write_entry(directory / name, present, without_mirror(present));
        } catch (const std::exception&) {
            if (!first_failure) first_failure = std::current_exception();
        }
    }
    if (first_failure) std::rethrow_exception(first_failure);
}

}  // namespace shoal::node
