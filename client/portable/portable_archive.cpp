#include "client/portable/portable_archive.hpp"

#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <vector>

#include "client/portable/gzip.hpp"
#include "client/portable/libraries.hpp"
#include "client/portable/system_tool.hpp"
#include "common/base/error.hpp"
#include "common/net/libcurl.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/portable_root.hpp"
#include "hashing/hex_digest.hpp"

// Defined in embedded.s.
extern "C" const char kLauncher[] asm("shoal_launcher");
extern "C" const std::uint64_t kLauncherSize asm("shoal_launcher_size");
extern "C" const char kLicense[] asm("shoal_license");
extern "C" const std::uint64_t kLicenseSize asm("shoal_license_size");

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kIdDigits = 16;
constexpr std::string_view kSourcesIntroduction =
    "The libraries in this archive are unmodified. Each line below names a package of the system that\n"
    "created the archive, and the source package from which it was built. Debian keeps the source code\n"
    "of all versions at https://snapshot.debian.org.\n\n";

/// A temporary directory with the archive's layout. Existing files are symbolic links, which tar follows.
class ArchiveLayout {
  public:
    ArchiveLayout() {
        const char* const variable = std::getenv("TMPDIR");
        const fs::path parent = variable == nullptr || *variable == '\0' ? "/tmp" : variable;
        std::string path = (parent / "shoal-portable-XXXXXX").string();
        if (::mkdtemp(path.data()) == nullptr) throw file_error(parent.string(), errno);
        root_ = path;
    }
    ArchiveLayout(const ArchiveLayout&) = delete;
    ArchiveLayout& operator=(const ArchiveLayout&) = delete;
    ~ArchiveLayout() {
        std::error_code ignored;
        fs::remove_all(root_, ignored);
    }

    [[nodiscard]] const fs::path& root() const { return root_; }

    void link(const fs::path& directory, const NamedFiles& files) const {
        make_directories(root_ / directory);
        for (const auto& [name, path] : files)
            fs::create_symlink(fs::absolute(path), root_ / directory / name);
    }

    void write(const fs::path& name, std::string_view content, unsigned mode = 0644) const {
        make_directories((root_ / name).parent_path());
        write_file_atomically(root_ / name, content, Overwrite::kNo, mode);
    }

  private:
    fs::path root_;
};

std::vector<std::string> programs_in(ArchiveContent content) {
    if (content == ArchiveContent::kShoalOnly) return {"shoal"};
    return {"shoal", "shoal-tracker", "torrentgen"};
}

void add_running_programs(const ArchiveLayout& layout, ArchiveContent content) {
    const fs::path self = fs::read_symlink("/proc/self/exe");
    NamedFiles libraries;
    for (const std::string& name : programs_in(content)) {
        const fs::path program = name == "shoal" ? self : self.parent_path() / name;
        if (name != "shoal" && !fs::exists(program)) continue;
        libraries.merge(shared_libraries(program));
        layout.write("bin/" + name, {kLauncher, kLauncherSize}, 0755);
        layout.link("lib/shoal/programs", {{name, program}});
        layout.link("lib/shoal/loader", {{name, dynamic_loader()}});
    }
    layout.link("lib/shoal", libraries);
    if (content == ArchiveContent::kAll) {
        NamedFiles for_curl = shared_libraries(libcurl().path());
        for_curl.emplace(libcurl().path().filename(), libcurl().path());
        std::erase_if(for_curl, [&](const auto& library) { return libraries.contains(library.first); });
        layout.link("lib/shoal/curl", for_curl);
        libraries.merge(for_curl);
    }

    const LibraryLicenses licenses =
        content == ArchiveContent::kAll ? library_licenses(libraries) : LibraryLicenses();
    layout.link("lib/shoal/licenses", licenses.files);
    layout.write("lib/shoal/licenses/shoal.copyright", {kLicense, kLicenseSize});
    if (!licenses.sources.empty())
        layout.write("lib/shoal/licenses/SOURCES", std::string(kSourcesIntroduction) + licenses.sources);
}

/// Names the members, because `root` may be a directory such as /usr/local.
PortableArchive pack(const fs::path& root, ArchiveContent content) {
    // The time is 2000-01-01, since tar warns about 1970 when it unpacks.
    std::vector<std::string> tar{"tar",
                                 "--create",
                                 "--file=-",
                                 "--directory=" + root.string(),
                                 "--format=ustar",
                                 "--dereference",
                                 "--hard-dereference",
                                 "--sort=name",
                                 "--mtime=@946684800",
                                 "--owner=0",
                                 "--group=0",
                                 "--numeric-owner",
                                 "--mode=a-s,u=rwX,go=rX"};
    if (content == ArchiveContent::kShoalOnly)
        tar.insert(tar.end(),
                   {"--exclude=shoal-tracker", "--exclude=torrentgen", "--exclude=lib/shoal/curl"});
    for (const std::string& name : programs_in(content))
        if (fs::exists(root / "lib/shoal/programs" / name)) tar.push_back("bin/" + name);
    tar.emplace_back("lib/shoal");
    PortableArchive archive{gzip_bytes(system_tool_output(tar)),
                            {},
                            {kLauncher, kLauncherSize},
                            fs::exists(root / "lib/shoal/licenses/SOURCES")};
    archive.id = short_digest(archive.bytes);
    return archive;
}

}  // namespace

std::string short_digest(std::string_view bytes) {
    return hashing::hex_digest(hashing::Algorithm::kSha256, bytes).substr(0, kIdDigits);
}

std::string running_program_id() {
    constexpr std::size_t kMaxBytes = std::size_t{2} << 30;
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
    for (const auto& [name, path] : files)
        digests += hashing::hex_digest(hashing::Algorithm::kSha256, read_file(path, kMaxBytes));
    return short_digest(digests);
}

PortableArchive portable_archive(ArchiveContent content) {
    if (const auto root = portable_root()) return pack(*root, content);
    const ArchiveLayout layout;
    add_running_programs(layout, content);
    return pack(layout.root(), content);
}

}  // namespace shoal::client
