#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <filesystem>
#include <fstream>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "channel/release_manifest.hpp"
#include "client/channels/follow/follower.hpp"
#include "common/text/bencode_writer.hpp"
#include "manifest/manifest.hpp"
#include "tests/channel/channel_fixture.hpp"
#include "tests/client/daemon/fake_engine.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::daemon {

/// Torrents whose content comes when the test says so.
class ReleaseEngine : public FakeEngine {
  public:
    AddResult add(const AddRequest& request) override {
        added.push_back(request);
        const manifest::Manifest facts = request.magnet.empty()
                                             ? manifest::parse_manifest(request.manifest, "it")
                                             : linked(request.magnet);
        if (const auto known = find_in(facts.info_hash_v1, request.folder)) return {*known, true};
        const TorrentNumber number = table.empty() ? 1 : table.rbegin()->first + 1;
        Torrent& torrent = insert(number, facts.name);
        torrent.view.hash = facts.info_hash_v1;
        torrent.view.folder = request.folder;
        torrent.view.size = torrent.view.left = facts.total_size;
        torrent.view.state = TorrentState::kDownloading;
        return {number, false};
    }
    /// The daemon does not throw if a torrent still does not fit, but leaves it with its error.
    std::vector<std::string> start(TorrentNumber number) override {
        if (table.at(number).view.missing_space > 0) return {};
        return FakeEngine::start(number);
    }
    /// What peers would tell of a magnet link to the first release.
    static manifest::Manifest linked(const std::string& magnet) {
        constexpr std::size_t kDigits = 40;
        manifest::Manifest facts;
        facts.info_hash_v1 = magnet.substr(magnet.find("btih:") + 5, kDigits);
        facts.name = "v1";
        facts.total_size = 1000;
        return facts;
    }
    /// Its content is there, in its place.
    void complete(TorrentNumber number) {
        TorrentView& view = table.at(number).view;
        std::ofstream(std::filesystem::path(view.folder) / view.name) << view.name;
        view.left = 0;
        view.done_at = clock;
        view.state = TorrentState::kSeeding;
    }
    std::string torrent_file(TorrentNumber number) const override {
        return manifest_files.contains(number) ? manifest_files.at(number) : "";
    }

    std::map<TorrentNumber, std::string> manifest_files;
};

/// A follower of camera/latest with all that it asks for at hand. Its releases are single files, "v1" and so
/// on.
class FollowerTest : public testing::Test, protected FollowerCalls {
  protected:
    struct Published {
        channel::SignedRelease release;
        std::string manifest;
    };

    FollowerTest() {
        files.clock = channel::test::kNow;
        FollowRecord record;
        record.root = channel::write_signed_root(
            channel::sign_root(channel::test::plain_root(), {channel::test::key(1)}));
        record.folder = (folder / "to").string();
        saved = write_record(record);
    }

    static std::string root_file(const channel::Root& root,
                                 const std::vector<channel::SecretKey>& keys = {channel::test::key(1)}) {
        return channel::write_signed_root(channel::sign_root(root, keys));
    }

    /// As after a start of the daemon: from what was saved.
    void start(FollowHooks with = {}) {
        hooks = std::move(with);
        FollowerCalls& calls = *this;
        follower = std::make_unique<Follower>(read_follow_record(saved), hooks, "host", calls);
        follower->go_on();
    }

    static Published release(std::int64_t number) {
        std::string manifest;
        BencodeWriter out(manifest);
        out.begin_dict();
        out.key("info");
        out.begin_dict();
        out.entry("length", std::int64_t{1000});
        out.entry("name", "v" + std::to_string(number));
        out.entry("piece length", std::int64_t{16384});
        out.entry("pieces", std::string(20, 'p'));
        out.end();
        out.end();
        channel::Release made = channel::test::plain_release(number);
        channel::describe(manifest, made);
        if (number > 1) made.previous = release(number - 1).release.name().digest;
        return {channel::sign_release(made, channel::test::key(2)), manifest};
    }

    static channel::Head head(std::int64_t sequence, std::int64_t number) {
        channel::Head head = channel::test::head_of(release(number).release, sequence);
        head.expires = channel::test::kNow + 1000;
        return head;
    }
    void say(const channel::Head& head, std::uint8_t by = 2) {
        follower->take_head(channel::write_head(channel::sign_head(head, channel::test::key(by))));
    }

    /// Gives what was asked for, and completes what is fetched, until a program runs or there is nothing to
    /// do.
    void serve() {
        while (true) {
            if (wish) {
                Published one = release(std::max<std::int64_t>(1, wish->number));
                while (wish->number == 0 && one.release.name().digest != wish->digest)
                    one = release(one.release.release.number + 1);
                wish.reset();
                follower->take_package(channel::write_package(one.release, one.manifest), "the tracker");
            } else if (written) {
                written.reset();
                follower->written_out();
            } else if (fetching() != 0) {
                files.complete(fetching());
                follower->look();
            } else {
                return;
            }
        }
    }
    /// Until it has looked after older releases.
    void rest() {
        files.clock += 100;
        follower->tick();
    }
    [[nodiscard]] TorrentNumber fetching() const {
        for (const auto& [number, torrent] : files.table)
            if (torrent.view.left != 0) return number;
        return 0;
    }
    void end_program(int exit_code) {
        HookResult result;
        result.program = job.value().command.front();
        result.exit_code = exit_code;
        job.reset();
        follower->hook_ended(result);
    }
    /// What a reader of `current` finds; empty: there is none.
    [[nodiscard]] std::string current() const {
        std::error_code error;
        for (const auto& entry : std::filesystem::directory_iterator(folder / "to" / "current", error))
            return entry.path().filename().string();
        return "";
    }
    [[nodiscard]] std::string state() const { return std::string(name_of(follower->view().state)); }

    Engine& engine() override { return files; }
    void changed(const Follower&) override {}
    void save(const Follower& one) override {
        saved = write_record(one.record());
        ++saves;
    }
    void ask_for_release(const Follower&, const channel::ReleaseName& name) override { wish = name; }
    void run(const Follower&, HookJob one) override { job = std::move(one); }
    void stop_hook(const Follower&) override { job.reset(); }
    void write_out(const Follower&, const std::filesystem::path& path) override { written = path; }
    void delete_later(const std::filesystem::path& path) override { delete_all(path); }

    inline static const FollowHooks kBoth{"try-it --fast", "reload", 5, ""};
    test::TemporaryFolder folder;
    ReleaseEngine files;
    FollowHooks hooks;
    std::string saved;
    int saves = 0;
    std::unique_ptr<Follower> follower;
    std::optional<channel::ReleaseName> wish;      ///< asked of the tracker
    std::optional<std::filesystem::path> written;  ///< on its way to the disk
    std::optional<HookJob> job;                    ///< the program that runs
};

}  // namespace shoal::daemon
