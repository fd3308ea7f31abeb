#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <memory>
#include <string>
#include <vector>

#include "common/net/host_and_port.hpp"
#include "manifest/manifest.hpp"
#include "torrentgen/commands/commands.hpp"
#include "torrentgen/commands/options.hpp"
#include "torrentgen/commands/output.hpp"

namespace shoal::torrentgen {
namespace {

struct MagnetOptions {
    std::string torrent;
    std::vector<std::string> peers;
};

}  // namespace

void setup_magnet(CLI::App& app) {
    const auto options = std::make_shared<MagnetOptions>();
    CLI::App* command = app.add_subcommand("magnet", "Print a manifest's magnet link");
    command->footer(
        "Examples:\n  torrentgen magnet model.bin.torrent\n"
        "  torrentgen magnet model.bin.torrent --peer 10.0.0.1:6881\n");
    add_torrent(*command, options->torrent, "Manifest file");
    add_list(*command, "--peer", options->peers, "HOST:PORT",
             "Peer address to include in the link; repeatable");
    command->callback([options] {
        const manifest::Manifest manifest = manifest::load_manifest(options->torrent);
        print_remark(manifest);
        if (manifest.is_private)
            print_warnings(
                {"the torrent is private, so seeds may refuse to send its metadata to a client that "
                 "has only this link: distribute the manifest instead"});
        for (const std::string& peer : options->peers)
            if (!is_host_and_port(peer))
                print_warnings(
                    {fmt::format("--peer: '{}' is not HOST:PORT, so clients will ignore it", peer)});
        fmt::print("{}\n", manifest::magnet_link(manifest, options->peers));
    });
}

}  // namespace shoal::torrentgen
