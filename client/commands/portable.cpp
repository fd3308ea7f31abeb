#include "client/commands/commands.hpp"
#include "client/commands/options.hpp"
#include "client/output/print.hpp"
#include "client/portable/portable_archive.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

struct PortableOptions {
    std::string output = "shoal-portable.tar.gz";
    bool force = false;
    bool json = false;
};

void run_portable(const PortableOptions& options) {
    if (options.output.empty() || options.output == "-" || std::filesystem::is_directory(options.output))
        throw Error(ExitCode::kUsage, "--output", "it must name a file", "use a name such as shoal.tar.gz");
    if (!options.force && std::filesystem::exists(options.output)) throw replaceable_error(options.output);
    const PortableArchive archive = portable_archive();
    write_file_atomically(options.output, archive.bytes, options.force ? Overwrite::kYes : Overwrite::kNo);
    if (!archive.has_library_licenses)
        print_warning(
            "the archive lacks the licenses of its libraries, which shoal finds only with dpkg: add them "
            "before you distribute it");
    if (options.json)
        return print_json(nlohmann::ordered_json{
            {"path", options.output}, {"size", archive.bytes.size()}, {"id", archive.id}});
    fmt::print("wrote {} ({}, id {})\n", options.output, format_size(archive.bytes.size()), archive.id);
}

}  // namespace

void setup_portable(CLI::App& app) {
    auto [command, options] =
        add_command(app, "portable", "Pack shoal and its libraries for any Linux distribution", run_portable);
    add_value(command, "-o,--output", options.output, "FILE", "Write the archive to this file")
        ->capture_default_str();
    command.add_flag("-f,--force", options.force, "Replace an existing file");
    command.add_flag("--json", options.json, "Print the result as JSON");
    command.footer(
        "It includes shoal-tracker and torrentgen if they are installed beside shoal.\n"
        "Unpack it in any directory, such as /usr/local, and run bin/shoal.\n"
        "Examples:\n  shoal portable\n  shoal portable -o /srv/www/shoal.tar.gz --force");
}

}  // namespace shoal::client
