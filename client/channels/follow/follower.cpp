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

constexpr std::int64_t kAgain = 10;      // seconds until what has failed is tried again
constexpr std::int64_t kTidyEvery = 10;  // seconds
constexpr std::size_t kAll = SIZE_MAX;   // complete releases stay

}  // namespace

Follower::Follower(FollowRecord record, FollowHooks hooks, std::string host, FollowerCalls& calls)
    : record_(std::move(record)),
      host_(std::move(host)),
      calls_(calls),
      trust_(record_),
      kept_(trust_.root(), record_, calls_.engine(),
            {[this] { save(); }, [this](const fs::path& folder) { calls_.delete_later(folder); }}),
      fetch_(trust_.root().name, *this, calls_, record_, kept_, [this] { save(); }),
      hooks_(trust_.root().name, std::move(hooks), *this, calls_, record_) {}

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
    return {record_, root(), head() ? &head()->head : nullptr, host_, begun_, previous_rejected_, unserved_};
}

void Follower::guarded(const std::function<void()>& what) {
    try {
        what();
    } catch (const std::exception& failure) {
        if (std::exchange(trouble_, failure.what()) != failure.what())
            log::error("a channel cannot be updated", {{"channel", name()}, {"why", trouble_}});
        hooks_.stop();
        fetch_.stop();
        obtaining_ = false;
        begun_.reset();
        again_at_ = calls_.engine().steady_now() + kAgain;
        const TroubleReason reason = reason_of(failure);
        const bool repeats = std::exchange(last_trouble_, trouble_) == trouble_;
        trouble_lasts_ =
            reason == TroubleReason::kNotPermitted || (repeats && reason != TroubleReason::kOther);
        calls_.changed(*this);
        if (reason == TroubleReason::kDiskFull) make_room(failure.what(), client::missing_bytes_of(failure));
    }
}

void Follower::make_room(const std::string& why, std::uint64_t missing, bool fails_host) {
    try {
        const std::int64_t now = calls_.engine().steady_now();
        const bool retries = space_.make_room(why, missing, fails_host, record_.folder, kept_,
                                              std::bind_front(&Assignment::wants, assignment()), now);
        changed();
        if (retries) return fetch_.retry_soon();
        const LocalRelease* const staged = fetch_.fills_disk();
        if (staged == nullptr) return;
        trouble_ = why;
        fetch_.stop();
        obtaining_ = false;
        kept_.discard(*staged);
        constexpr int kMaxDoublings = 6;
        again_at_ = now + (kAgain << std::min(discarded_++, kMaxDoublings));
    } catch (const std::exception& failure) {
        log::error("cannot delete older releases", {{"channel", name()}, {"why", failure.what()}});
    }
}

void Follower::keep_reserve(std::int64_t now) {
    const unsigned percent = calls_.engine().session().free_percent;
    if (percent == 0) return;
    const auto torrent = fetch_.downloads() ? download() : std::nullopt;
    const std::uint64_t incoming = torrent ? calls_.engine().view(*torrent).left : 0;
    if (space_.keep_reserve(percent, incoming, kept_, std::bind_front(&Assignment::wants, assignment()), now))
        changed();
}

void Follower::drop_overtaken() {
    // Each head postpones inspect(), so frequent releases need a limit of their own.
    if (overtaken_) tidy(2 * static_cast<std::size_t>(root().keep));
}

void Follower::tidy(std::size_t keep) {
    overtaken_ = false;
    if (kept_.tidy(keep, std::bind_front(&Assignment::wants, assignment()))) changed();
}

void Follower::go_on() {
    guarded([this] {
        // Where that failed before, nobody may act on what was not saved.
        if (unsaved_) save();
        calls_.changed(*this);
        if (kept_.open()) save();
        for (const fs::path& folder : kept_.folders().hidden()) calls_.delete_later(folder);
        step();
    });
}

void Follower::step() {
    for (bool ended = true; ended;) {
        if (hooks_.is_busy()) hooks_.stop();
        fetch_.stop();
        obtaining_ = false;
        // Others still fetch what we have: what this machine alone needs done can wait.
        again_at_ = calls_.engine().steady_now() + kTidyEvery;
        trouble_.clear();
        if (begun_ && record_.told == begun_ && record_.told_ended) {
            begun_.reset();
            overtaken_ = true;
        }
        const auto goal = assignment().goal();
        const LocalRelease* const release = goal ? record_.releases.find(*goal) : nullptr;
        awaits_check_ = release != nullptr && release != kept_.current() && kept_.awaits_check(*release);
        if (awaits_check_) return;
        const bool damaged =
            release != nullptr && !release->adopted && kept_.was_changed(*release) && may_repair(*release);
        ended = perform(next_action(assignment(), {kept_.current(), damaged}, !hooks().check.empty()));
    }
}

bool Follower::perform(const FollowAction& action) {
    using enum FollowAction::Kind;
    LocalRelease* const release = record_.releases.find(action.release);
    if (action.kind == kNothing) return false;
    if (action.kind == kSwitch) return switch_to(*release);
    if (action.kind == kCheck) {
        hooks_.begin_check(*release);
        return false;
    }
    if (action.kind == kRepair) reopen(*release);
    obtaining_ = true;
    fetch_.begin(action.release);
    if (!poll_download()) return false;
    begun_.reset();
    overtaken_ = true;
    return true;
}

void Follower::move_to_head() {
    begun_.reset();
    hooks_.stop();
    overtaken_ = true;
    step();
    if (!fetch_.asks()) drop_overtaken();
}

bool Follower::is_advancing(const ReleaseName& release) const {
    return obtaining_ ? fetch_.is_advancing(release) : hooks_.is_busy();
}

bool Follower::is_behind() const {
    const auto wish = assignment().goal();
    const LocalRelease* const release = wish ? record_.releases.find(*wish) : nullptr;
    return release != nullptr && release->complete && release != kept_.current();
}

bool Follower::may_repair(const LocalRelease& release) {
    if (&release != kept_.current()) return true;
    const bool held_back = repairs_.holds_back(release.name);
    const bool allowed = repairs_.take(release.name, calls_.engine().steady_now());
    if (held_back == allowed) calls_.changed(*this);
    return allowed;
}

void Follower::inspect() {
    const LocalRelease* const used = kept_.current();
    const bool obstructed = used == nullptr && kept_.current_holds_data();
    if (std::exchange(obstructed_, obstructed) != obstructed) calls_.changed(*this);
    if (!obstructed && is_behind()) {
        log::warning("'current' points to the wrong release: repairing it", {{"channel", name()}});
        kept_.note_vanishing();
        return step();
    }
    // The release that is due is still to come, so the one that was in use stays until then.
    const LocalRelease* const last = record_.told ? record_.releases.find(*record_.told) : nullptr;
    if (!obstructed && used == nullptr && last != nullptr && last->complete && !kept_.was_changed(*last)) {
        log::warning("'current' is missing: restoring it", {{"channel", name()}});
        kept_.switch_to(*last);
        calls_.changed(*this);
    }
    // A staged release does not replace the one in use, so a repair does not wait for its download.
    const bool stays = used != nullptr && used->complete && used->name == assignment().goal();
    if (obtaining_ && !stays) return handle_stalled_download();
    const bool damaged = used != nullptr && kept_.was_changed(*used);
    if (used != nullptr && (damaged || kept_.current_was_changed(*used)) && may_repair(*used)) {
        if (!damaged) log::warning("'current' differs from its release: restoring it", {{"channel", name()}});
        if (perform({damaged ? FollowAction::Kind::kRepair : FollowAction::Kind::kSwitch, used->name}))
            step();
        return;
    }
    if (obtaining_) return handle_stalled_download();
    tidy(static_cast<std::size_t>(root().keep));
}

std::string Follower::take_head(std::string_view bytes, HeadSource source, std::int64_t tracker_now) {
    std::string why;
    guarded([&] {
        const auto before = assignment().goal();
        const std::optional<channel::SignedHead> replaced = head();
        const std::string standstill = trust_.standstill();
        const TrustedHead::Answer answer = trust_.offer(bytes, calls_.engine().now(), source, tracker_now);
        why = answer.why;
        if (trust_.standstill() != standstill) calls_.changed(*this);
        if (!answer.is_new) return;
        space_.end();
        trust_.write_to(record_);
        const bool rejects =
            replaced && Assignment{record_, root(), &replaced->head, host_}.still_rejects(head()->head);
        record_.given_up = sequence();
        if (!rejects) record_.end_rejection();
        previous_rejected_ &= rejects;
        unserved_ = false;
        last_trouble_.clear();
        changed();
        log::info("new head", {{"channel", name()},
                               {"release", std::to_string(head()->head.release)},
                               {"sequence", std::to_string(sequence())}});
        begun_.reset();
        const bool repairs = record_.told == before && obtaining_;
        if (answer.continues && before && !repairs && is_advancing(*before)) {
            if (before != assignment().due()) begun_ = before;
            return;
        }
        if (hooks_.is_busy() && assignment().goal() == before)
            return;  // a program that looks at the right release goes on
        move_to_head();
    });
    return why;
}

bool Follower::take_root(std::string_view file) {
    if (!trust_.offer_root(file)) return false;
    trust_.write_to(record_);
    if (begun_) guarded([this] { move_to_head(); });  // its key may be revoked
    save();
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
    begun_.reset();
    hooks_.set_options(std::move(hooks));
    save();
    hooks_.stop();
    go_on();
}

void Follower::take_package(std::string_view bytes, std::string_view source, const std::string& content) {
    guarded([&] {
        drop_overtaken();
        const bool is_here = fetch_.take_package(bytes, root(), source, content);
        if (begun_ && released() && released()->name().digest == begun_->digest) begun_ = released()->name();
        if (is_here) step();
    });
    look();
}

void Follower::take_release(const channel::SignedRelease& release, const std::vector<std::string>& peers) {
    guarded([&] {
        if (fetch_.asks_for(release.name())) drop_overtaken();
        if (fetch_.take_release(release, root(), peers)) step();
    });
    look();
}

bool Follower::poll_download() {
    if (!fetch_.look())
        make_room(std::string(fetch_.trouble()), fetch_.missing_space(),
                  !assignment().postpones_newest() || fetch_.fills_disk() != nullptr);
    if (fetch_.downloads() && space_.blocks_download()) {
        space_.end();
        calls_.changed(*this);
    }
    if (const auto due = assignment().due();
        begun_ && due && due != begun_ && due != compared_ && fetch_.lasting_bytes() > 0) {
        compared_ = due;
        calls_.ask_for_release(*this, *due);
    }
    // A correction should not wait long for the release that it replaces. Skipping only once still ensures
    // progress.
    return begun_ &&
           (!is_advancing(*begun_) || (fetch_.is_far_from_done() && !std::exchange(skipped_, true)));
}

void Follower::compare_with(std::string_view package, std::string_view source) {
    // Each download that takes over is smaller by this factor, so that one of them completes.
    constexpr std::uint64_t kFarSmaller = 4;
    try {
        const channel::Package next = channel::read_package(package, root(), client::kMaxManifestOfRelease,
                                                            source, channel::ChunkIndexIs::kOptional);
        if (next.release.name() == assignment().due() &&
            kept_.bytes_to_download(next) < fetch_.lasting_bytes() / kFarSmaller)
            guarded([this] { move_to_head(); });
    } catch (const Error& failure) {
        log::warning("release refused", {{"channel", name()}, {"why", failure.what()}});
    }
}

void Follower::handle_stalled_download() {
    if (begun_ || (!fetch_.is_unserved() && !space_.blocks_download())) return;
    const bool alternates = assignment().has_two_downloads();
    if (alternates) unserved_ = !unserved_;
    const LocalRelease* const last = record_.told ? record_.releases.find(*record_.told) : nullptr;
    if (last != nullptr && last->name != assignment().goal() &&
        (!last->complete || kept_.was_changed(*last)) && may_repair(*last)) {
        begun_ = last->name;
        if (last->complete) reopen(*last);
    } else if (const auto substitute = assignment().substitute(kept_.current())) {
        begun_ = substitute;
    } else if (!alternates) {
        return;
    }
    step();
}

void Follower::look() {
    guarded([&] {
        if (poll_download()) move_to_head();
    });
}

void Follower::written_out(const std::exception_ptr& failure) {
    guarded([&] {
        if (!fetch_.written_out(failure)) return;
        space_.end();
        discarded_ = 0;
        skipped_ = false;
        step();
    });
}

bool Follower::switch_to(LocalRelease& release) {
    if (unsaved_) save();  // a replay of an older head must be known as one after a crash too
    kept_.switch_to(release);
    log::info("switched", {{"channel", name()}, {"release", std::to_string(release.name.number)}});
    record_.releases.use(release);
    record_.told = release.name;
    record_.told_ended = record_.told_failed = false;
    if (!hooks_.begin_switch(release)) {
        told(release);
        return true;
    }
    changed();
    return false;
}

void Follower::told(LocalRelease& release) {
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
        const bool passed = ended->failure.empty();
        if (ended->of == Of::kPeriodicHealth) return passed ? health_passed(*release) : void();
        if (ended->of == Of::kSwitch)
            passed ? told(*release) : switch_failed(*release, ended->failure);
        else if (!passed)
            give_up(release->name, ended->failure);
        else if (!switch_to(*release))
            return;
        step();
    });
}

void Follower::health_passed(LocalRelease& release) {
    if (!assignment().gave_up() || release.name != assignment().due() ||
        !record_.failure.starts_with("--health"))
        return;
    record_.end_rejection();
    record_.told_failed = false;
    told(release);
}

void Follower::switch_failed(LocalRelease& release, const std::string& why) {
    record_.told_ended = record_.told_failed = true;
    // On the way back there is nothing behind it to go back to.
    if (!assignment().gave_up()) {
        const bool was_healthy = std::exchange(release.healthy, assignment().is_return());
        record_.note_failed_switch(release.name.number);
        give_up(release.name, why);
        // A superseded release must not stay in use during the next download either.
        const LocalRelease* const last = record_.releases.last_healthy(release.name, root().publish_keys);
        if (!assignment().gave_up() && !was_healthy && last != nullptr) begun_ = last->name;
    } else {
        log::error("on-switch hook failed during rollback", {{"channel", name()}, {"why", why}});
        save();
    }
}

void Follower::give_up(const ReleaseName& release, const std::string& why) {
    if (std::exchange(begun_, std::nullopt)) {
        overtaken_ = true;  // the head's own release has not been tried yet
        previous_rejected_ = release == assignment().stable();
    } else if (assignment().gave_up()) {
        previous_rejected_ = true;
    } else {
        record_.given_up = sequence();
        record_.failure = why;
        previous_rejected_ = false;
    }
    save();
    log::error("release rejected",
               {{"channel", name()}, {"release", std::to_string(release.number)}, {"why", why}});
}

void Follower::tick() {
    look();
    const std::int64_t now = calls_.engine().steady_now();
    guarded([&] { hooks_.tick(now); });
    if (!obtaining_ && trouble_.empty() && !kept_.damage().empty()) again_at_ = now;
    // Before the next request, which puts the inspection off.
    const bool asks_again = fetch_.asks_again(now);
    if (!hooks_.is_busy() && (asks_again || now >= again_at_)) {
        again_at_ = now + kTidyEvery;
        if (!trouble_.empty() || kept_.was_replaced()) return go_on();
        guarded([this] { inspect(); });
    }
    if (fetch_.asks_again(now) || std::exchange(awaits_check_, false)) guarded([this] { step(); });
    if (!hooks_.is_busy() && trouble_.empty() && !kept_.was_replaced()) guarded([&] { keep_reserve(now); });
    // While a program runs it can wait: a full disk must not end that. After trouble go_on() does it.
    if (unsaved_ && !hooks_.is_busy() && trouble_.empty()) guarded([this] { save(); });
}

void Follower::reopen(const LocalRelease& release) {
    if (!release.adopted)
        log::warning("a release was modified: downloading it again",
                     {{"channel", name()}, {"release", std::to_string(release.name.number)}});
    if (record_.told == release.name) record_.told_ended = false;  // who uses it has read the wrong one
    fetch_.reopen(release);
}

void Follower::set_host(std::string host) {
    const auto before = assignment().due();
    host_ = std::move(host);
    calls_.changed(*this);
    if (assignment().due() == before) return;
    record_.end_rejection();
    guarded([this] { move_to_head(); });
}

void Follower::leave() {
    hooks_.stop();
    fetch_.stop();
    obtaining_ = false;
    begun_.reset();
    trust_.forget_head();
    guarded([this] {
        tidy(kAll);  // what is unfinished goes
        kept_.leave();
    });
}

FollowView Follower::view() const {
    const LocalRelease* const used = kept_.current();
    FollowView view = view_of(assignment(), hooks(), used, calls_.engine().now());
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
                   .keeps_changing = used != nullptr && repairs_.holds_back(used->name)});
    if (const auto number = download()) {
        const TorrentView torrent = calls_.engine().view(*number);
        view.progress = download_progress(torrent);
        view.rate = torrent.rate_down;
    }
    return view;
}

std::optional<TorrentNumber> Follower::download() const {
    const LocalRelease* const next =
        head() ? record_.releases.find(begun_.value_or(head()->head.newest())) : nullptr;
    return next == nullptr || next->complete ? std::nullopt : kept_.torrent_of(*next);
}

std::string Follower::bottleneck() const {
    const auto number = download();
    return number ? calls_.engine().slow(*number).why : std::string();
}

}  // namespace shoal::daemon
