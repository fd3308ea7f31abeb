#include "client/send/hash_checkpoints.hpp"

#include <algorithm>
#include <chrono>
#include <system_error>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/private_directory.hpp"
#include "client/send/hash_file.hpp"

namespace shoal::client {
namespace {

constexpr std::string_view kCheckpointTitle = "shoal unfinished hashes 1\n";

}  // namespace

manifest::UnfinishedHashes::Groups load_checkpoint(const std::filesystem::path& file) try {
    manifest::UnfinishedHashes::Groups groups;
    for (const nlohmann::json& one : read_hash_file(file, kCheckpointTitle))
        groups[one.at(0).get<std::string>()] = {pieces_from_json(one.at(1)), index_from_json(one.at(2))};
    return groups;
} catch (const std::exception&) {
    return {};
}

HashCheckpoints::HashCheckpoints(std::filesystem::path file,
                                 std::shared_ptr<const manifest::UnfinishedHashes> hashes)
    : file_(std::move(file)), hashes_(std::move(hashes)), thread_([this] { run(); }) {}

HashCheckpoints::~HashCheckpoints() {
    {
        const Lock lock(mutex_);
        ending_ = true;
        ended_.notify_all();
    }
    thread_.join();
    if (std::uncaught_exceptions() > exceptions_) store_additions();
}

void HashCheckpoints::run() {
    using Clock = std::chrono::steady_clock;
    constexpr std::chrono::seconds kMinPause{1};
    constexpr int kPausePerStore = 50;  // a large file or a busy disk takes at most 2 % of the time
    Clock::duration pause = kMinPause;
    Lock lock(mutex_);
    while (true) {
        const auto due = Clock::now() + pause;
        while (!ending_ && ended_.wait_until(lock, due)) continue;
        if (ending_) return;
        lock.unlock();
        const auto start = Clock::now();
        store_additions();
        pause = std::max<Clock::duration>(kMinPause, kPausePerStore * (Clock::now() - start));
        lock.lock();
    }
}

void HashCheckpoints::store_additions() {
    const std::uint64_t additions = hashes_->additions();
    if (std::exchange(stored_additions_, additions) != additions) store(file_, *hashes_);
}

void HashCheckpoints::store(const std::filesystem::path& file, const manifest::UnfinishedHashes& hashes) try {
    if (file.empty()) return;
    nlohmann::json groups = nlohmann::json::array();
    for (const auto& [key, group] : hashes.groups())
        groups.push_back({key, pieces_to_json(group.pieces), index_to_json(group.index)});
    if (file.has_parent_path() && !is_there(file.parent_path())) make_private_directory(file.parent_path());
    write_hash_file(file, kCheckpointTitle, groups);
} catch (const std::exception&) {
    std::error_code ignored;
    std::filesystem::remove(file, ignored);
}

}  // namespace shoal::client
