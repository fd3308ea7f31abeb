#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "client/swarm/swarm.hpp"
#include "client/swarm/written_files.hpp"

namespace shoal::client {

/// A Swarm without a network and without threads. The test sees what is asked of it, and says what happened
/// by handing events to the owner itself.
class FakeSwarm : public Swarm {
  public:
    struct Entry {
        TorrentSpec spec;
        bool paused = false;
        std::vector<std::int8_t> choices;
        std::vector<std::uint64_t> files_done;
        std::vector<bool> have;
        TorrentStatus status;

        /// Writes a whole file as the session would.
        /// @param file  its number in the manifest
        void store(std::size_t file, const std::filesystem::path& path, const std::string& bytes) const {
            std::filesystem::create_directories((spec.folder / path).parent_path());
            std::ofstream(spec.folder / path) << bytes;
            if (spec.draft.written) spec.draft.written->reset(file, stamp_of(spec.folder / path));
        }
    };

    std::map<TorrentId, Entry> torrents;
    /// What changes something, in order: "add 1", "move 1 /folder".
    std::vector<std::string> calls;
    /// Whose resume data was asked for.
    std::vector<TorrentId> saves;
    int activity_requests = 0;
    /// Called before each of them is done; may throw, as libtorrent does of torrents that it has no more.
    std::function<void(const std::string& call)> on_call;

    TorrentId add(const TorrentSpec& spec) override {
        const TorrentId id = next_++;
        called("add", id);
        torrents[id] = {spec, spec.paused, spec.file_choices, {}, {}, {}};
        return id;
    }
    void add_piece(TorrentId id, std::uint32_t, std::vector<char>) override { called("add_piece", id); }
    void prefer_pieces(TorrentId id, std::uint32_t, std::uint32_t) override { called("prefer_pieces", id); }
    void approve(TorrentId id) override { called("approve", id); }
    void record_writes(TorrentId id, std::shared_ptr<WrittenFiles> written) override {
        torrents.at(id).spec.draft.written = std::move(written);
    }
    void remove(TorrentId id, bool delete_content) override {
        called(delete_content ? "delete" : "remove", id);
        torrents.erase(id);
    }
    std::vector<Event> wait(std::chrono::milliseconds, int) override { return {}; }
    [[nodiscard]] TorrentStatus status(TorrentId id) const override {
        const auto found = torrents.find(id);
        return found == torrents.end() ? TorrentStatus() : found->second.status;
    }
    void dial(TorrentId id, const std::vector<Endpoint>&) override { called("dial", id); }
    void flush(TorrentId id) override { called("flush", id); }
    void request_resume_data(TorrentId id) override { saves.push_back(id); }
    void reannounce(TorrentId id) override { called("reannounce", id); }
    void pause(TorrentId id) override {
        called("pause", id);
        torrents.at(id).paused = true;
    }
    void retry(TorrentId id) override {
        called("retry", id);
        torrents.at(id).paused = false;
    }
    void put_item(const std::string&) override {}
    void get_item(const std::string&, const std::string&) override {}
    void tell_peers(const std::map<std::string, std::vector<std::string>>&) override {}
    void request_activity() override { ++activity_requests; }
    void limit(TorrentId, std::uint64_t, std::uint64_t, int) override {}
    void limit_peers(TorrentId, int) override {}
    void limit_session(std::uint64_t, std::uint64_t, int) override {}
    void move(TorrentId id, const std::filesystem::path& folder) override {
        called("move", id, " " + folder.string());
    }
    void place_files(TorrentId id, const std::map<std::uint32_t, std::string>& paths) override {
        std::string text;
        for (const auto& [file, path] : paths) text += " " + path;
        called("place", id, text);
    }
    void choose_files(TorrentId id, const std::vector<std::int8_t>& choices) override {
        called("choose", id);
        torrents.at(id).choices = choices;
    }
    void add_web_seed(TorrentId, const std::string&) override {}
    void remove_web_seed(TorrentId, const std::string&) override {}
    void remove_web_seeds(TorrentId) override {}
    void set_trackers(TorrentId, const std::vector<std::vector<std::string>>&) override {}
    [[nodiscard]] std::vector<PeerDetail> peer_details(TorrentId) const override { return {}; }
    [[nodiscard]] DiskCounts disk_counts() const override { return {}; }
    [[nodiscard]] std::vector<CardUse> card_use() const override { return {}; }
    [[nodiscard]] ZoneTraffic zone_traffic() const override { return {}; }
    [[nodiscard]] std::vector<TrackerDetail> tracker_details(TorrentId) const override { return {}; }
    [[nodiscard]] std::vector<std::uint64_t> file_progress(TorrentId id) const override {
        return torrents.at(id).files_done;
    }
    [[nodiscard]] std::vector<bool> have(TorrentId id) const override { return torrents.at(id).have; }
    [[nodiscard]] std::vector<int> availability(TorrentId) const override { return {}; }

  private:
    void called(const std::string& what, TorrentId id, const std::string& more = "") {
        const std::string call = what + " " + std::to_string(id) + more;
        if (on_call) on_call(call);
        calls.push_back(call);
    }

    TorrentId next_ = 1;
};

}  // namespace shoal::client
