#include "client/portable/portable_archive.hpp"

#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "client/portable/gzip.hpp"
#include "client/portable/libraries.hpp"
#include "client/portable/tar.hpp"
#include "common/base/digest.hpp"
#include "common/net/libcurl.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/portable_root.hpp"

// Defined in embedded.s.
extern "C" const char kLauncher[] asm("shoal_launcher");
extern "C" const std::uint64_t kLauncherSize asm("shoal_launcher_size");
extern "C" const char kLicense[] asm("shoal_license");
extern "C" const std::uint64_t kLicenseSize asm("shoal_license_size");

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kIdDigits = 16;
constexpr std::size_t kMaxMemberBytes = std::size_t{2} << 30;
constexpr std::string_view kSourcesIntroduction =
    "The libraries in this archive are unmodified. Each line below names a package of the system that\n"
    "created the archive, and the source package from which it was built. Debian keeps the source code\n"
    "of all versions at https://snapshot.debian.org.\n\n";

/// The files of an archive, by name.
class ArchiveMembers {
  public:
    void add(const fs::path& name, std::string content, bool executable = false) {
        members_.insert({name, {std::move(content), executable}});
    }

    /// Adds a file, or all files below a directory. It follows symbolic links.
    void copy(const fs::path& name, const fs::path& source) {
        const fs::file_status status = fs::status(source);
        if (fs::is_directory(status)) {
            for (const auto& entry : fs::directory_iterator(source))
                copy(name / entry.path().filename(), entry.path());
        } else {
            add(name, read_file(source, kMaxMemberBytes),
                (status.permissions() & fs::perms::owner_exec) != fs::perms::none);
        }
    }

    void copy(const fs::path& directory, const NamedFiles& files) {
        for (const auto& [name, path] : files) copy(directory / name, path);
    }

    [[nodiscard]] bool contains(const fs::path& name) const { return members_.contains(name); }

    /// bin and lib get no entry, so that unpacking in a directory such as /usr/local keeps their modes.
    [[nodiscard]] std::string to_tar() const {
        constexpr std::size_t kMaxOverhead = 4096;  // of a member and its directories
        std::size_t bytes = 0;
        for (const auto& [name, member] : members_) bytes += member.content.size() + kMaxOverhead;
        TarWriter tar;
        tar.reserve(bytes);
        std::set<fs::path> directories{"bin", "lib"};
        for (const auto& [name, member] : members_) {
            fs::path directory;
            for (const fs::path& part : name.parent_path())
                if (directories.insert(directory /= part).second) tar.add_directory(directory.native());
            tar.add_file(name.native(), member.content, member.executable);
        }
        return std::move(tar).finish();
    }

  private:
    struct Member {
        std::string content;
        bool executable;
    };
    std::map<fs::path, Member> members_;
};

std::vector<std::string> programs_in(ArchiveContent content) {
    if (content != ArchiveContent::kAll) return {"shoal"};
    return {"shoal", "shoal-tracker", "torrentgen"};
}

ArchiveMembers members_of_installation(ArchiveContent content) {
    const fs::path self = fs::read_symlink("/proc/self/exe");
    ArchiveMembers members;
    NamedFiles libraries;
    for (const std::string& name : programs_in(content)) {
        const fs::path program = name == "shoal" ? self : self.parent_path() / name;
        if (name != "shoal" && !fs::exists(program)) continue;
        libraries.merge(shared_libraries(program));
        members.add("bin/" + name, {kLauncher, kLauncherSize}, true);
        members.copy("lib/shoal/programs/" + name, program);
        members.copy("lib/shoal/loader/" + name, dynamic_loader());
    }
    members.copy("lib/shoal", libraries);
    members.add("lib/shoal/licenses/shoal.copyright", {kLicense, kLicenseSize});
    if (content == ArchiveContent::kShoalOnly) return members;

    NamedFiles for_curl = shared_libraries(libcurl().path());
    for_curl.emplace(libcurl().path().filename(), libcurl().path());
    std::erase_if(for_curl, [&](const auto& library) { return libraries.contains(library.first); });
    members.copy("lib/shoal/curl", for_curl);
    if (content == ArchiveContent::kDaemon) return members;
    libraries.merge(for_curl);

    const LibraryLicenses licenses = library_licenses(libraries);
    members.copy("lib/shoal/licenses", licenses.files);
    if (!licenses.sources.empty())
        members.add("lib/shoal/licenses/SOURCES", std::string(kSourcesIntroduction) + licenses.sources);
    return members;
}

/// `root` may be a directory such as /usr/local, which also holds other software.
ArchiveMembers members_of_unpacked_archive(const fs::path& root, ArchiveContent content) {
    ArchiveMembers members;
    const auto copy = [&](const fs::path& name) { members.copy(name, root / name); };
    for (const std::string& name : programs_in(content)) {
        if (!fs::exists(root / "lib/shoal/programs" / name)) continue;
        for (const char* directory : {"bin/", "lib/shoal/programs/", "lib/shoal/loader/"})
            copy(directory + name);
    }
    for (const auto& entry : fs::directory_iterator(root / "lib/shoal")) {
        const fs::path name = entry.path().filename();
        if (!entry.is_directory() || name == "licenses" ||
            (name == "curl" && content != ArchiveContent::kShoalOnly))
            copy("lib/shoal" / name);
    }
    return members;
}

}  // namespace

std::string short_digest(std::string_view bytes) {
    return sha256_hex(bytes).substr(0, kIdDigits);
}

std::string running_program_id() {
    NamedFiles files;
    if (const auto root = portable_root()) {
        for (const auto& entry : fs::directory_iterator(*root / "lib/shoal"))
            if (entry.is_regular_file()) files.emplace(entry.path().filename(), entry.path());
        files.insert(
            {{"loader", *root / "lib/shoal/loader/shoal"}, {"shoal", *root / "lib/shoal/programs/shoal"}});
    } else {
        files = shared_libraries(fs::read_symlink("/proc/self/exe"));
        files.insert({{"loader", dynamic_loader()}, {"shoal", "/proc/self/exe"}});
    }
    std::string digests;
    for (const auto& [name, path] : files) digests += sha256_hex(read_file(path, kMaxMemberBytes));
    return short_digest(digests);
}

PortableArchive portable_archive(ArchiveContent content) {
    const auto root = portable_root();
    const ArchiveMembers members =
        root ? members_of_unpacked_archive(*root, content) : members_of_installation(content);
    PortableArchive archive{
        content == ArchiveContent::kDaemon ? members.to_tar() : gzip_bytes(members.to_tar()),
        {},
        {kLauncher, kLauncherSize},
        members.contains("lib/shoal/licenses/SOURCES")};
    archive.id = short_digest(archive.bytes);
    return archive;
}

}  // namespace shoal::client
