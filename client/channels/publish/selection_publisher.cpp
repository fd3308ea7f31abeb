#include "client/channels/publish/selection_publisher.hpp"

#include <cerrno>
#include <functional>
#include <utility>

#include "client/channels/publish/release_layout.hpp"
#include "client/channels/publish/selection_snapshot.hpp"
#include "common/base/error.hpp"
#include "common/text/printable.hpp"

namespace shoal::client {

SelectionPublisher::SelectionPublisher(const std::filesystem::path& path, const DirectoryScanner& scanner,
                                       ChannelUpkeep& upkeep, const PublishOptions& options, Job& job,
                                       WatchWarnings& warnings)
    : scanner_(scanner),
      upkeep_(upkeep),
      options_(options),
      job_(job),
      warnings_(warnings),
      record_(upkeep.publisher().files().hashes()) {
    SeedingOptions seeding = options.seeding;
    seeding.max_rechecks = 0;
    seeder_.emplace(std::move(seeding), static_cast<SeedListener&>(*this));
    releases_.emplace(
        upkeep.publisher().root().name, path, *seeder_, [this] { return upkeep_.publisher().local_daemon(); },
        std::ref(warnings));
}

bool SelectionPublisher::try_to_publish(const SettledSelection& selection, bool is_retry) {
    try {
        scanner_.require_unreadable_files(selection);
        publish_selection(selection);
        return true;
    } catch (const Error& failure) {
        if (failure.error_number() == ENOSPC || failure.error_number() == EDQUOT)
            releases_->drop_superseded();
        const bool changed = failure.code() == ExitCode::kMismatch || failure.error_number() == ENOENT;
        if (!changed || is_retry) throw;
        return false;
    }
}

void SelectionPublisher::publish_selection(const SettledSelection& selection) {
    const Publisher& signer = upkeep_.publisher();
    const std::filesystem::path& directory = scanner_.create_options().content;
    std::set<std::string> copied = files_to_copy(directory, selection);
    PrepareOptions prepare{scanner_.create_options(), std::ref(warnings_), job_.on_hashed()};
    prepare.create.trackers = {signer.trackers().announce_urls()};  // a new root may name others
    const auto current = signer.current_without_warnings();
    choose_layout(signer, current, upkeep_.last_manifest(), selection.walk, prepare.create);
    const auto take_snapshot = [&](const manifest::Walk&) {
        auto snapshot = snapshot_selection(directory, selection, record_, copied, copied_);
        require_unwritten(selection, *snapshot);
        return snapshot;
    };
    Prepared prepared = prepare_release(selection.walk, prepare, record_, take_snapshot);
    record_changed_ = true;
    copied_ = std::move(copied);
    releases_->prepare(prepared.seed, selection, copied_);
    const bool first = !upkeep_.has_released();
    ReleaseContent content(directory, seed_to_publish(signer, current, prepare, std::move(prepared), first),
                           std::ref(warnings_), [&] { return signer.local_daemon(); });
    const Seed& seed = content.seed();
    if (first && seed.snapshot->folder().parent_path() == directory)
        warnings_(printable(directory.string()) +
                  " holds its own snapshots, because it is a mount point or its parent is read-only: make "
                  "retention scripts skip .shoal-snapshot-*, or record into a subdirectory and watch that");
    require_unwritten(selection, *seed.snapshot);
    const Announced announced = announce_release(signer, options_, content, job_, upkeep_.last_manifest());
    upkeep_.released(seed);
    if (announced.said) seeder_->set_items(seed.facts.info_hash, signer.items_of(*announced.said));
    releases_->publish(seed, announced.by_daemon);
    if (announced.by_daemon) content.leave_with_daemon();
}

void SelectionPublisher::maintain(bool blocked) {
    if (snapshot_timer_.expired(IntervalTimer::Clock::now(), std::chrono::milliseconds(500)))
        warnings_.attempt([&] {
            releases_->maintain(scanner_.files().present_data(),
                                static_cast<std::size_t>(upkeep_.publisher().root().keep), blocked);
        });
    if (record_changed_ && record_timer_.expired(IntervalTimer::Clock::now(), std::chrono::seconds(3)))
        save_record();
}

std::uint64_t SelectionPublisher::stop() {
    const std::uint64_t uploaded = seeder_->status().uploaded;
    seeder_.reset();
    releases_.reset();
    save_record();
    return uploaded;
}

void SelectionPublisher::save_record() {
    record_changed_ = !warnings_.attempt([this] { record_.save(scanner_.create_options().content); }).empty();
}

void SelectionPublisher::on_event(const Event& event) {
    require_listeners(event, options_.seeding.profile);
    job_.report.listening(event);
}

void SelectionPublisher::on_failed(const Seed&, const Error& error) {
    warnings_(std::string("a release is no longer seeded: ") + error.what());
}

}  // namespace shoal::client
