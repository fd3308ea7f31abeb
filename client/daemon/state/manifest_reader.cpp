#include "client/daemon/state/manifest_reader.hpp"

#include <SQLiteCpp/Database.h>
#include <SQLiteCpp/Exception.h>
#include <SQLiteCpp/Statement.h>

#include <utility>

#include "common/base/error.hpp"

namespace shoal::daemon {
namespace {

constexpr int kBusyTimeoutMs = 5000;

}  // namespace

struct ManifestReader::Connection {
    explicit Connection(const std::filesystem::path& file)
        : database(file.string(), SQLite::OPEN_READWRITE, kBusyTimeoutMs) {}

    SQLite::Database database;
    SQLite::Statement manifest{database, "SELECT bytes FROM manifest WHERE number = ?"};
};

ManifestReader::ManifestReader(std::filesystem::path database) : database_(std::move(database)) {}
ManifestReader::~ManifestReader() = default;

std::string ManifestReader::read(TorrentNumber torrent) {
    const Lock lock(mutex_);
    try {
        if (connection_ == nullptr) connection_ = std::make_unique<Connection>(database_);
        SQLite::Statement& manifest = connection_->manifest;
        manifest.bind(1, torrent);
        const bool found = manifest.executeStep();
        std::string bytes = found ? manifest.getColumn(0).getString() : std::string();
        manifest.reset();  // it holds up the writer's checkpoints otherwise
        if (found) return bytes;
    } catch (const SQLite::Exception& failure) {
        connection_.reset();
        throw Error(ExitCode::kFileSystem, database_.string(), failure.what());
    }
    throw Error(ExitCode::kFileSystem, database_.string(),
                "has no manifest of torrent " + std::to_string(torrent));
}

}  // namespace shoal::daemon
