#pragma once

#include <SQLiteCpp/Database.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <functional>
#include <memory>
#include <string>

#include "client/daemon/torrents/swarm_engine.hpp"
#include "client/swarm/session_profile.hpp"
#include "client/swarm/swarm.hpp"
#include "common/posix/file_io.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::daemon {

/// An engine that comes back with a torrent whose pieces it had all verified, and one of them was damaged
/// since.
class SwarmEngineTest : public ::testing::Test {
  protected:
    static constexpr std::size_t kPieceBytes = 16384;
    static constexpr std::size_t kPieces = 4;
    static constexpr TorrentNumber kTorrent = 1;
    static constexpr std::size_t kDamagedAt = 2 * kPieceBytes + 5;

    /// Of one file of zeros, or of another one of the same name and size.
    /// @param source  makes another torrent of the same content
    static std::string manifest(bool zeros = true, const std::string& source = "",
                                std::size_t count = kPieces) {
        const std::string digest =
            "\x89\x72\x56\xb6\x70\x9e\x1a\x4d\xa9\xda\xba\x92\xb6\xbd\xe3\x9c\xcf\xcc\xd8\xc1";
        std::string pieces;
        for (std::size_t i = 0; i < count; ++i) pieces += zeros ? digest : std::string(20, 'x');
        std::string info = "d6:lengthi" + std::to_string(count * kPieceBytes) +
                           "e4:name7:content12:piece lengthi16384e6:pieces" + std::to_string(pieces.size()) +
                           ":" + pieces;
        if (!source.empty()) info += "6:source" + std::to_string(source.size()) + ":" + source;
        return "d4:info" + info + "ee";
    }

    static client::SessionProfile alone_on_loopback() {
        client::SessionProfile profile;
        profile.listen = {{IpAddress::v4({127, 0, 0, 1}), 0}};
        profile.dht = profile.lsd = profile.pex = false;
        return profile;
    }

    void load(bool started) {
        save_record_of_damaged_content(1'000'000, started);
        engine_.load();
    }
    void save_record_of_damaged_content(std::int64_t done_at, bool started = true) {
        write_content('!');
        TorrentRecord record = this->record();
        record.started = started;
        record.done_at = done_at;
        record.have.assign(kPieces, true);
        store_.save_manifest(kTorrent, manifest());
        store_.save(record);
    }
    /// One that never ran.
    TorrentRecord record() {
        TorrentRecord record;
        record.number = kTorrent;
        record.hash = std::string(40, '0');
        record.name = "content";
        record.folder = downloads_.string();
        return record;
    }
    TorrentNumber add_magnet(char digit) {
        AddRequest request;
        request.magnet = "magnet:?xt=urn:btih:" + std::string(40, digit);
        return engine_.add(request).number;
    }
    TorrentNumber add(const std::string& bytes) {
        AddRequest request;
        request.manifest = bytes;
        return engine_.add(request).number;
    }
    /// As `sqlite3 state.db` would.
    void change_state(const std::string& statement) {
        SQLite::Database((folder_ / "state" / "state.db").string(), SQLite::OPEN_READWRITE).exec(statement);
    }
    void write_content(char in_the_middle) {
        std::filesystem::create_directories(downloads_);
        std::string content(kPieces * kPieceBytes, '\0');
        content[kDamagedAt] = in_the_middle;
        std::ofstream(downloads_ / "content", std::ios::binary) << content;
    }
    [[nodiscard]] std::string content(const std::string& name = "content") const {
        return read_file(downloads_ / name, 1 << 20);
    }
    /// A right copy elsewhere.
    std::string good_copy() {
        std::ofstream(folder_ / "good", std::ios::binary) << std::string(kPieces * kPieceBytes, '\0');
        return (folder_ / "good").string();
    }
    /// Whose content is there.
    TorrentNumber add_complete() {
        write_content('\0');
        const TorrentNumber number = add(manifest());
        EXPECT_TRUE(wait_until(number, is_seeding));
        return number;
    }
    static bool in_trouble(const TorrentView& torrent) { return torrent.trouble == TroubleKind::kLocal; }
    static bool is_inspected(const TorrentView& torrent) {
        return torrent.state == TorrentState::kCheckWaiting || torrent.state == TorrentState::kChecking;
    }
    static bool is_seeding(const TorrentView& torrent) {
        return torrent.state == TorrentState::kSeeding && torrent.done_at != 0;
    }
    /// As it comes for the magnet that the swarm took in as its `torrent`.
    static client::Event metadata(client::TorrentId torrent = 1) {
        const std::string whole = manifest();
        return client::MetadataReceived{torrent, whole.substr(7, whole.size() - 8), whole};
    }
    bool wait_until(const std::function<bool(const TorrentView&)>& wanted) {
        return wait_until(kTorrent, wanted);
    }
    bool wait_until(TorrentNumber torrent, const std::function<bool(const TorrentView&)>& wanted) {
        return wait_for([&] { return wanted(engine_.view(torrent)); });
    }
    /// False where it does not come about in a time that is long for any machine.
    bool wait_for(const std::function<bool()>& wanted) {
        const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(3);
        while (!wanted()) {
            if (std::chrono::steady_clock::now() > deadline) return false;
            engine_.tick();
            for (const client::Event& event : swarm_->wait(std::chrono::milliseconds(20)))
                engine_.handle(event);
            engine_.flush_delivered();
        }
        return true;
    }
    /// @param path  or only the beginning of its name
    bool wait_until_gone(const std::filesystem::path& path) {
        return wait_for([&] {
            for (const auto& one : std::filesystem::directory_iterator(path.parent_path()))
                if (one.path().filename().string().starts_with(path.filename().string())) return false;
            return true;
        });
    }
    EngineOptions options() {
        EngineOptions options;
        options.session.download_folder = downloads_.string();
        return options;
    }

    test::TemporaryFolder folder_;
    std::filesystem::path downloads_ = folder_ / "downloads";
    StateStore store_{folder_ / "state"};
    std::unique_ptr<client::Swarm> swarm_ = client::open_swarm(alone_on_loopback());
    SwarmEngine engine_{*swarm_, store_, options(), [] { return std::int64_t{1'800'000'000}; },
                        [] { return WeekTime{}; }};
};

}  // namespace shoal::daemon
