#include "client/channels/follow/package_swarm.hpp"

#include <fcntl.h>

#include <cerrno>
#include <exception>
#include <system_error>
#include <utility>

#include "client/swarm/swarm.hpp"
#include "common/base/log.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/bencode_writer.hpp"

namespace shoal::daemon {
namespace {

/// It does not wait for the disk, because the file is worthless after a crash.
void write_package_file(const std::filesystem::path& path, std::string_view package) {
    const FileDescriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
    if (const int error = file.get() < 0 ? errno : write_all(file.get(), package))
        throw file_error(path.string(), error);
}

}  // namespace

PackageDirectory::PackageDirectory(std::filesystem::path path) : path_(std::move(path)) {
    std::error_code error;
    std::filesystem::remove_all(path_, error);
    if (error) log::warning("cannot delete old manifests", {{"why", error.message()}});
}

std::filesystem::path PackageDirectory::next_file() {
    make_directories(path_);
    return path_ / std::to_string(++files_);
}

PackageSwarm::PackageSwarm(client::Swarm& swarm, std::filesystem::path file, const std::string& tracker,
                           channel::PackageTorrent torrent, std::string_view package)
    : swarm_(swarm), file_(std::move(file)), torrent_(std::move(torrent)) {
    client::TorrentSpec spec;
    spec.label = "a release's manifest";
    spec.folder = file_.parent_path();
    spec.name = file_.filename().string();
    BencodeWriter out(spec.manifest);
    out.begin_dict();
    out.entry("announce", tracker);
    out.key("info");
    out.raw(torrent_.info());
    out.end();
    spec.have.assign(torrent_.pieces.size() / sizeof(channel::InfoHash), !package.empty());
    try {
        if (!package.empty()) write_package_file(file_, package);
        id_ = swarm_.add(spec);
    } catch (const Error&) {
        std::error_code missing;
        std::filesystem::remove(file_, missing);
        throw;
    }
}

PackageSwarm::~PackageSwarm() {
    try {
        swarm_.remove(id_, true);
    } catch (const std::exception& failure) {
        log::warning("cannot stop sharing a manifest", {{"why", failure.what()}});
    }
}

PackageSwarm::Progress PackageSwarm::progress() const {
    const client::TorrentStatus status = swarm_.status(id_);
    std::error_code missing;
    if (status.state != client::TorrentStatus::State::kSeeding || !std::filesystem::exists(file_, missing))
        return {status.bytes_have};
    // A piece counts as verified before it has reached the file.
    std::string package = read_file(file_, torrent_.size);
    if (channel::PackageTorrent::of(package) != torrent_) return {status.bytes_have};
    return {status.bytes_have, std::move(package)};
}

}  // namespace shoal::daemon
