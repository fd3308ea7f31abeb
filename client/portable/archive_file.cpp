#include "client/portable/archive_file.hpp"

#include <elf.h>

#include <climits>
#include <cstddef>
#include <utility>

#include "client/portable/system_tool.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {
namespace {

/// Empty unless it is a little-endian ELF file for a known processor.
std::string machine_of(std::string_view program) {
    if (program.size() < sizeof(Elf64_Ehdr) || !program.starts_with(ELFMAG)) return {};
    const std::string_view field = program.substr(offsetof(Elf64_Ehdr, e_machine));
    switch (static_cast<unsigned char>(field[0]) | static_cast<unsigned char>(field[1]) << CHAR_BIT) {
        case EM_X86_64:
            return "x86_64";
        case EM_AARCH64:
            return "aarch64";
        case EM_PPC64:
            return "ppc64le";
        case EM_RISCV:
            return "riscv64";
        default:
            return {};
    }
}

}  // namespace

ArchiveFile read_archive_file(const std::filesystem::path& path) {
    constexpr std::size_t kMaxArchiveBytes = std::size_t{1} << 30;
    const std::filesystem::path file = std::filesystem::absolute(path);  // tar interprets "-" and "HOST:FILE"
    std::string bytes = read_file(file, kMaxArchiveBytes);
    ToolResult launcher = run_system_tool({"tar", "-xzOf", file.string(), "bin/shoal"});
    std::string machine = machine_of(launcher.output);
    if (!launcher.failure.empty() || machine.empty())
        throw Error(ExitCode::kUsage, path.string() + " is not a portable archive of shoal",
                    launcher.failure.empty() ? "bin/shoal is not a program for a known architecture"
                                             : launcher.failure,
                    "create one with 'shoal portable' on a machine of the hosts' architecture");
    std::string id = short_digest(bytes);
    return {std::move(machine), {std::move(bytes), std::move(id), std::move(launcher.output)}};
}

}  // namespace shoal::client
