#include "client/channels/follow/follower.hpp"

#include <algorithm>
#include <cstdint>
#include <exception>
#include <utility>

#include "client/channels/follow/follow_view.hpp"
#include "client/channels/tracker_api/channel_tracker.hpp"
#include "client/content/free_space.hpp"
#include "client/daemon/api/trouble_reason.hpp"
#include "common/base/log.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;
using channel::ReleaseName;

constexpr std::int64_t kAgain = 10;         // seconds until what has failed is tried again
constexpr std::int64_t kObserveEvery = 10;  // seconds
constexpr std::size_t kAll = SIZE_MAX;      // complete releases stay

}  // namespace

Follower::Follower(FollowRecord record, FollowHooks hooks, std::string host, FollowerCalls& calls)
    : record_(std::move(record)),
      host_(std::move(host)),
      calls_(calls),
      trust_(record_),
      kept_(trust_.root(), record_, calls_.engine(),
            {[this] { save(); }, [this](const fs::path& folder) { calls_.delete_later(folder); }}),
      fetch_(trust_.root().name, *this, calls_, record_, kept_, [this] { save(); }),
      hooks_(trust_.root().name, std::move(hooks), *this, calls_, record_) {
    update_pinned_head();
}

void Follower::changed() {
    unsaved_ = true;
    calls_.changed(*this);
}

void Follower::save() {
    changed();
    calls_.save(*this);
    unsaved_ = false;
}

Assignment Follower::assignment() const {
    const channel::Head* const followed = !head() ? nullptr : pinned_head_ ? &*pinned_head_ : &head()->head;
    return {record_, root(), followed, host_, state_};
}

std::vector<std::string> Follower::part() const {
    if (!record_.files.empty()) return record_.files;
    return channel::files_for(root().hosts, record_.host_labels).value_or(std::vector<std::string>());
}

void Follower::update_pinned_head() {
    pinned_head_.reset();
    if (!record_.pinned || !head()) return;
    channel::Head& own = pinned_head_.emplace(head()->head);
    own.sequence = INT64_MAX;
    own.release = record_.pinned->number;
    own.digest = record_.pinned->digest;
    own.wave.reset();
}

void Follower::choose(std::vector<std::string> files, std::optional<channel::ReleaseName> pinned) {
    record_.files = std::move(files);
    record_.pinned = pinned;
    update_pinned_head();
}

void Follower::set_host_labels(std::vector<std::string> labels) {
    const auto before = assignment().due();
    record_.host_labels = std::move(labels);
    if (assignment().due() != before) record_.end_rejection();
    changed();
    guarded([this] { reconcile(); });
}

void Follower::guarded(const std::function<void()>& what) {
    try {
        what();
    } catch (const std::exception& failure) {
        if (std::exchange(trouble_, failure.what()) != failure.what())
            log::error("a channel cannot be updated", {{"channel", name()}, {"why", trouble_}});
        hooks_.stop();
        fetch_.stop();
        state_.interim = state_.checked = std::nullopt;
        again_at_ = calls_.engine().steady_now() + kAgain;
        const TroubleReason reason = reason_of(failure);
        const bool repeats = std::exchange(last_trouble_, trouble_) == trouble_;
        const auto* const error = dynamic_cast<const Error*>(&failure);
        const bool matches_no_file = error != nullptr && error->code() == ExitCode::kUsage;
        trouble_lasts_ = matches_no_file || reason == TroubleReason::kNotPermitted ||
                         (repeats && reason != TroubleReason::kOther);
        calls_.changed(*this);
        if (reason == TroubleReason::kDiskFull) make_room(failure.what(), client::missing_bytes_of(failure));
    }
}

void Follower::make_room(const std::string& why, std::uint64_t missing, bool fails_host) {
    try {
        const std::int64_t now = calls_.engine().steady_now();
        const bool retries = space_.make_room(why, missing, fails_host, record_.folder, kept_, wanted(), now);
        changed();
        if (retries) return fetch_.retry_soon();
        const LocalRelease* const staged = fetch_.fills_disk();
        if (staged == nullptr) return;
        trouble_ = why;
        fetch_.stop();
        kept_.discard(*staged);
        constexpr int kMaxDoublings = 6;
        again_at_ = now + (kAgain << std::min(discarded_++, kMaxDoublings));
        if (std::exchange(state_.interim, std::nullopt)) again_at_ = now;  // the head's release may fit
    } catch (const std::exception& failure) {
        log::error("cannot delete older releases", {{"channel", name()}, {"why", failure.what()}});
    }
}

void Follower::keep_reserve(std::int64_t now) {
    const unsigned percent = calls_.engine().session().free_percent;
    if (percent == 0) return;
    const auto torrent = fetch_.downloads() ? download() : std::nullopt;
    const std::uint64_t incoming = torrent ? calls_.engine().view(*torrent).left : 0;
    if (space_.keep_reserve(percent, incoming, kept_, wanted(), now)) changed();
}

void Follower::drop_superseded() {
    try {
        // Each head postpones the periodic deletion, so frequent releases need a limit of their own.
        if (head()) tidy(2 * static_cast<std::size_t>(root().keep));
    } catch (const std::exception& failure) {
        log::error("cannot delete older releases", {{"channel", name()}, {"why", failure.what()}});
    }
}

void Follower::tidy(std::size_t keep) {
    if (kept_.tidy(keep, wanted())) changed();
}

void Follower::go_on() {
    guarded([this] {
        stop();
        // Where that failed before, nobody may act on what was not saved.
        if (unsaved_) save();
        calls_.changed(*this);
        if (kept_.open()) save();
        for (const fs::path& folder : kept_.folders().hidden()) calls_.delete_later(folder);
        reconcile();
    });
}

Activity Follower::activity() const {
    return hooks_.is_busy() ? Activity{hooks_.action()} : fetch_.activity(space_.blocks_download());
}

Observed Follower::observe() {
    Observed seen{activity(), !hooks().check.empty(), kept_.current()};
    for (const LocalRelease& release : record_.releases.all())
        if (kept_.was_changed(release)) seen.damaged.push_back(release.name);
    if (seen.current != nullptr) {
        seen.current_differs = kept_.current_was_changed(*seen.current);
        seen.may_repair_current = repairs_.allows(seen.current->name, calls_.engine().steady_now());
    } else {
        seen.obstructed = kept_.current_holds_data();
        if (!seen.obstructed && record_.told) kept_.note_vanishing();
    }
    if (obstructed_ != seen.obstructed || keeps_changing_ != seen.keeps_changing()) calls_.changed(*this);
    obstructed_ = seen.obstructed;
    keeps_changing_ = seen.keeps_changing();
    return seen;
}

void Follower::reconcile() {
    const std::int64_t now = calls_.engine().steady_now();
    again_at_ = now + kObserveEvery;
    trouble_.clear();
    if (is_withdrawn()) return;
    if (const bool is_other = part() != kept_.files(); kept_.select(part())) {
        stop();
        state_ = {};
        if (is_other) record_.end_rejection();
        changed();
    }
    while (trouble_.empty()) {
        const Observed seen = observe();
        const Plan next = plan(assignment(), seen);
        state_ = next.state;
        if (next.restore != nullptr) {
            log::warning("'current' is missing: restoring it", {{"channel", name()}});
            kept_.switch_to(*next.restore);
            calls_.changed(*this);
        }
        if (next.action == seen.activity.action && !fetch_.asks_again(now)) break;
        stop();
        if (begin(next.action, seen)) continue;
        again_at_ = now;
        break;
    }
    // Without a tracker, only the peers of a superseded release can supply the manifest of the next one.
    if (!fetch_.asks()) drop_superseded();
}

bool Follower::begin(const FollowAction& action, const Observed& observed) {
    using enum FollowAction::Kind;
    if (action.kind == kNothing) return true;
    LocalRelease* const release = record_.releases.find(action.release);
    const bool is_current = release != nullptr && release == observed.current;
    if (!is_current && (action.kind == kCheck || action.kind == kSwitch)) {
        if (kept_.awaits_check(*release)) return false;
        if (kept_.was_changed(*release)) return true;
    }
    state_.checked.reset();
    if (is_current && !release->adopted &&
        (action.kind == kRepair || (action.kind == kSwitch && observed.current_differs)))
        repairs_.count(release->name, calls_.engine().steady_now());
    if (action.kind == kCheck) {
        hooks_.begin_check(*release);
    } else if (action.kind == kSwitch) {
        if (record_.told == release->name && record_.told_ended && (!is_current || observed.current_differs))
            log::warning("'current' differs from its release: restoring it", {{"channel", name()}});
        switch_to(*release);
    } else {
        if (action.kind == kRepair) fetch_.reopen(*release);
        fetch_.begin(action.release);
        poll_download();
    }
    return true;
}

void Follower::stop() {
    if (hooks_.is_busy()) hooks_.stop();
    fetch_.stop();
}

std::string Follower::take_head(std::string_view bytes, HeadSource source, std::int64_t tracker_now) {
    std::string why;
    guarded([&] {
        const std::optional<channel::SignedHead> replaced = head();
        const std::string standstill = trust_.standstill();
        const TrustedHead::Answer answer = trust_.offer(bytes, calls_.engine().now(), source, tracker_now);
        why = answer.why;
        if (trust_.standstill() != standstill) calls_.changed(*this);
        if (!answer.is_new) return;
        space_.end();
        trust_.write_to(record_);
        update_pinned_head();
        if (!record_.pinned)
            state_ = after_head({record_, root(), replaced ? &replaced->head : nullptr, host_, state_},
                                head()->head, answer.continues, activity(), record_);
        last_trouble_.clear();
        changed();
        log::info("new head", {{"channel", name()},
                               {"release", std::to_string(head()->head.release)},
                               {"sequence", std::to_string(sequence())}});
        if (!activity().advances) stop();  // each head gets an attempt of its own
        reconcile();
    });
    return why;
}

bool Follower::take_root(std::string_view file) {
    if (!trust_.offer_root(file)) return false;
    trust_.write_to(record_);
    // The key of the interim release may be revoked.
    const bool changes_plan = std::exchange(state_.interim, std::nullopt) || part() != kept_.files();
    unsaved_ = true;
    guarded([&] {
        save();
        if (changes_plan) reconcile();
    });
    if (const std::string again = trust_.take_refused(); !again.empty()) take_head(again);
    return true;
}

void Follower::change(std::string_view root, std::vector<std::string> labels, FollowHooks hooks,
                      Placement placement) {
    trust_.use_root(channel::read_signed_root(root, "the channel's file"));
    trust_.write_to(record_);
    record_.labels = std::move(labels);
    if (std::exchange(record_.placement, placement) != placement) {
        kept_.place();
        record_.told_ended = false;  // who uses it may have to look elsewhere
    }
    record_.end_rejection();
    kept_.forget_vanishing();
    repairs_ = {};
    space_.end();
    state_.interim = state_.checked = std::nullopt;
    hooks_.set_options(std::move(hooks));
    save();
    hooks_.stop();
    go_on();
}

void Follower::take_package(std::string_view bytes, std::string_view source, const std::string& content) {
    guarded([&] {
        if (!fetch_.asks()) return;
        drop_superseded();
        fetch_.take_package(bytes, root(), source, content);
        reconcile();
    });
    look();
}

void Follower::take_release(const channel::SignedRelease& release, const std::vector<std::string>& peers) {
    guarded([&] {
        if (!fetch_.asks_for(release.name())) return;
        drop_superseded();
        fetch_.take_release(release, root(), peers);
        reconcile();
    });
    look();
}

void Follower::poll_download() {
    if (!fetch_.look())
        make_room(std::string(fetch_.trouble()), fetch_.missing_space(),
                  !assignment().postpones_newest() || fetch_.fills_disk() != nullptr);
    if (fetch_.downloads() && space_.blocks_download()) {
        space_.end();
        calls_.changed(*this);
    }
    if (const auto due = assignment().due();
        state_.interim && due && due != state_.interim && due != compared_ && fetch_.lasting_bytes() > 0) {
        compared_ = due;
        calls_.ask_for_release(*this, *due);
    }
}

void Follower::compare_with(std::string_view package, std::string_view source) {
    // Each download that takes over is smaller by this factor, so that one of them completes.
    constexpr std::uint64_t kFarSmaller = 4;
    try {
        const channel::Package next = channel::read_package(package, root(), client::kMaxManifestOfRelease,
                                                            source, channel::ChunkIndexIs::kOptional);
        if (next.release.name() == assignment().due() &&
            kept_.bytes_to_download(next) < fetch_.lasting_bytes() / kFarSmaller) {
            state_.interim.reset();
            guarded([this] { reconcile(); });
        }
    } catch (const Error& failure) {
        log::warning("release refused", {{"channel", name()}, {"why", failure.what()}});
    }
}

void Follower::look() {
    guarded([&] {
        poll_download();
        if (abandons_interim(assignment(), activity())) reconcile();
    });
}

void Follower::written_out(const std::exception_ptr& failure) {
    guarded([&] {
        if (!fetch_.written_out(failure)) return;
        space_.end();
        discarded_ = 0;
        state_.skipped = false;
        reconcile();
    });
}

void Follower::switch_to(LocalRelease& release) {
    if (unsaved_) save();  // a replay of an older head must be known as one after a crash too
    kept_.switch_to(release);
    log::info("switched", {{"channel", name()}, {"release", std::to_string(release.name.number)}});
    record_.releases.use(release);
    record_.told = release.name;
    record_.told_ended = record_.told_failed = false;
    hooks_.begin_switch(release) ? changed() : mark_healthy(release);
}

void Follower::mark_healthy(LocalRelease& release) {
    record_.told_ended = true;
    release.healthy = true;
    // Where nobody has to be told it does no harm to do it once more.
    hooks().on_switch.empty() ? changed() : save();
}

void Follower::hook_ended(const HookResult& result) {
    guarded([&] {
        using Of = ReleaseHooks::Result::Of;
        const auto ended = hooks_.ended(result);
        LocalRelease* const release = ended ? record_.releases.find(ended->release) : nullptr;
        if (release == nullptr) return;
        const std::string& why = ended->failure;
        if (ended->of == Of::kPeriodicHealth) {
            // A rejected release that had to stay is accepted once its service has recovered.
            if (!why.empty() || !assignment().gave_up() || release->name != assignment().due() ||
                !record_.failure.starts_with("--health"))
                return;
            record_.end_rejection();
            record_.told_failed = false;
            return mark_healthy(*release);
        }
        if (!why.empty()) {
            const bool returns = ended->of == Of::kSwitch && assignment().gave_up();
            state_ = ended->of == Of::kCheck ? after_failed_check(assignment(), release->name, why, record_)
                                             : after_failed_switch(assignment(), *release, why, record_);
            save();
            log::error(
                returns ? "on-switch hook failed during rollback" : "release rejected",
                {{"channel", name()}, {"release", std::to_string(release->name.number)}, {"why", why}});
        } else if (ended->of == Of::kCheck) {
            state_.checked = release->name;
        } else {
            mark_healthy(*release);
        }
        reconcile();
    });
}

void Follower::tick() {
    look();
    const std::int64_t now = calls_.engine().steady_now();
    guarded([&] { hooks_.tick(now); });
    // While a program runs, all this can wait: a full disk must not end that.
    if (hooks_.is_busy()) return;
    if (fetch_.is_idle() && trouble_.empty() && !kept_.damage().empty()) again_at_ = now;
    if (now >= again_at_ || fetch_.asks_again(now)) {
        if (!trouble_.empty() || kept_.was_replaced()) return go_on();
        guarded([this] {
            reconcile();
            if (activity().action == FollowAction{}) tidy(static_cast<std::size_t>(root().keep));
        });
    }
    if (hooks_.is_busy() || !trouble_.empty()) return;
    guarded([&] {
        if (!kept_.was_replaced()) keep_reserve(now);
        if (unsaved_) save();
    });
}

void Follower::set_host(std::string host) {
    const auto before = assignment().due();
    host_ = std::move(host);
    calls_.changed(*this);
    if (assignment().due() == before) return;
    record_.end_rejection();
    state_.interim.reset();
    guarded([this] { reconcile(); });
}

void Follower::leave() {
    hooks_.stop();
    fetch_.stop();
    state_ = {};
    trust_.forget_head();
    guarded([this] {
        tidy(kAll);  // what is unfinished goes
        kept_.leave();
    });
}

FollowView Follower::view() const {
    const LocalRelease* const used = kept_.current();
    FollowView view = view_of(assignment(), hooks(), used, calls_.engine().now());
    view.sequence = sequence();
    view.files = kept_.files();
    view.refused = trust_.refused();
    view.head_refusal = trust_.standstill();
    if (const auto passed_at = hooks_.health().passed_at())
        view.checked_ago = calls_.engine().steady_now() - *passed_at;
    explain(view, {.error = trouble_.empty() ? fetch_.trouble() : trouble_,
                   .error_lasts = trouble_.empty() ? fetch_.keeps_failing() : trouble_lasts_,
                   .no_space = space_.failure(),
                   .damage = kept_.damage(),
                   .health_failure = hooks_.health().failure(),
                   .vanished = kept_.has_vanished(),
                   .obstructed = obstructed_ && used == nullptr,
                   .keeps_changing = keeps_changing_});
    if (const auto number = download()) {
        const TorrentView torrent = calls_.engine().view(*number);
        view.progress = download_progress(torrent);
        view.rate = torrent.rate_down;
    }
    return view;
}

std::optional<TorrentNumber> Follower::download() const {
    const LocalRelease* const next =
        head() ? record_.releases.find(state_.interim.value_or(assignment().head->newest())) : nullptr;
    return next == nullptr || next->complete ? std::nullopt : kept_.torrent_of(*next);
}

SlowView Follower::bottleneck() const {
    const auto number = download();
    return number ? calls_.engine().slow(*number) : SlowView();
}

}  // namespace shoal::daemon
