#include "client/portable/libraries.hpp"

#include <dlfcn.h>
#include <sys/auxv.h>

#include <set>
#include <string_view>

#include "client/portable/system_tool.hpp"
#include "common/base/error.hpp"
#include "common/posix/text_file.hpp"

namespace shoal::client {
namespace {

std::set<std::string> packages_of(const NamedFiles& libraries) {
    // dpkg may list a file below /lib or /usr/lib, so only the last directory is matched.
    std::vector<std::string> search{"dpkg-query", "--search"};
    for (const auto& [soname, path] : libraries)
        search.push_back(("*" / path.parent_path().filename() / soname).string());
    std::set<std::string> packages;
    // It fails if some library belongs to no package, and still lists the others: "libc6:amd64: PATH".
    for_each_entry(run_system_tool(search).output, [&](const TextLine& line) {
        const std::string_view package = line.text.substr(0, line.text.find(": "));
        if (!package.contains(' ')) packages.emplace(package);  // not a diversion
    });
    return packages;
}

}  // namespace

std::filesystem::path dynamic_loader() {
    Dl_info loader{};
    // NOLINTNEXTLINE(performance-no-int-to-ptr)
    if (::dladdr(reinterpret_cast<const void*>(::getauxval(AT_BASE)), &loader) == 0)
        throw Error(ExitCode::kFailed, "portable archive", "the dynamic loader was not found",
                    "start shoal directly, not through ld.so");
    return loader.dli_fname;
}

NamedFiles shared_libraries(const std::filesystem::path& program) {
    // The mask excludes the variants of a library that need a newer processor.
    const std::string list = system_tool_output(
        {dynamic_loader().string(), "--glibc-hwcaps-mask", "", "--list", program.string()});
    NamedFiles libraries;
    for_each_entry(list, [&](const TextLine& line) {  // "SONAME => PATH (ADDRESS)"
        constexpr std::string_view kArrow = " => ";
        const std::string_view text = line.text.substr(0, line.text.rfind(" (0x"));
        const std::size_t arrow = text.find(kArrow);
        if (arrow != std::string_view::npos && !text.starts_with('/'))
            libraries.emplace(text.substr(0, arrow), text.substr(arrow + kArrow.size()));
    });
    return libraries;
}

LibraryLicenses library_licenses(const NamedFiles& libraries) {
    const std::set<std::string> packages = packages_of(libraries);
    if (packages.empty()) return {};
    LibraryLicenses licenses;
    // Minimal systems delete some of these files.
    const auto add = [&](const std::string& name, const std::filesystem::path& path) {
        if (std::filesystem::exists(path)) licenses.files.emplace(name, path);
    };
    add("common-licenses", "/usr/share/common-licenses");
    std::vector<std::string> show{"dpkg-query", "--show",
                                  "--showformat=${Package}: ${source:Package} ${source:Version}\\n"};
    for (const std::string& package : packages) {
        const std::string name = package.substr(0, package.find(':'));
        add(name + ".copyright", "/usr/share/doc/" + name + "/copyright");
        show.push_back(package);
    }
    licenses.sources = system_tool_output(show);
    return licenses;
}

}  // namespace shoal::client
