#include "client/channels/follow/follower.hpp"

#include <algorithm>
#include <cstdint>
#include <exception>
#include <utility>

#include "client/daemon/api/trouble_reason.hpp"
#include "common/base/log.hpp"

namespace shoal::daemon {
namespace {

namespace fs = std::filesystem;
using channel::ReleaseName;

constexpr std::int64_t kAgain = 10;      // seconds until what has failed is tried again
constexpr std::int64_t kTidyEvery = 10;  // seconds
constexpr std::size_t kFewest = 1;       // releases where the disk is full, beside those that must stay
constexpr std::size_t kAll = SIZE_MAX;   // complete releases stay

/// `left` falls only with each complete piece, so the bytes that were received count if they are more.
double progress_of(const TorrentView& torrent) {
    if (torrent.size == 0) return 0;
    constexpr double kAlmostAll = 0.999;
    const auto size = static_cast<double>(torrent.size);
    const double received = static_cast<double>(torrent.downloaded) - static_cast<double>(torrent.corrupt);
    return std::max(1 - static_cast<double>(torrent.left) / size, std::min(received / size, kAlmostAll));
}

}  // namespace

Follower::Follower(FollowRecord record, FollowHooks hooks, std::string host, FollowerCalls& calls)
    : record_(std::move(record)),
      hooks_(std::move(hooks)),
      host_(std::move(host)),
      calls_(calls),
      trust_(record_),
      kept_(trust_.root(), record_, calls_.engine(),
            {[this] { save(); }, [this](const fs::path& folder) { calls_.delete_later(folder); }}),
      fetch_(trust_.root().name, *this, calls_, record_, kept_, [this] { save(); }) {}

void Follower::changed() {
    unsaved_ = true;
    calls_.changed(*this);
}

void Follower::save() {
    changed();
    calls_.save(*this);
    unsaved_ = false;
}

std::optional<ReleaseName> Follower::due() const {
    const channel::Head& head = this->head()->head;
    const bool waits = head.wave && !channel::is_in(*head.wave, name(), host_, record_.labels);
    return waits ? head.wave->others : head.newest();
}

std::optional<ReleaseName> Follower::goal() const {
    if (!head()) return std::nullopt;
    if (begun_) return begun_;
    if (!gave_up()) return due();
    const auto failed = due();
    const LocalRelease* const last =
        failed ? record_.releases.last_healthy(*failed, root().publish_keys) : nullptr;
    return last == nullptr ? std::nullopt : std::optional(last->name);
}

void Follower::guarded(const std::function<void()>& what) {
    try {
        what();
    } catch (const std::exception& failure) {
        if (std::exchange(trouble_, failure.what()) != failure.what())
            log::error("a channel cannot be updated", {{"channel", name()}, {"why", trouble_}});
        calls_.stop_hook(*this);
        fetch_.stop();
        state_ = Idle{};
        begun_.reset();
        again_at_ = calls_.engine().now() + kAgain;
        if (reason_of(failure) == TroubleReason::kDiskFull) make_room();
    }
}

void Follower::make_room() {
    // Readers lose their releases only if a retry has shown that deleting the others was not enough.
    using enum KeptReleases::Retain;
    const std::int64_t now = calls_.engine().now();
    if (!full_since_) full_since_ = now;
    try {
        tidy(kFewest, now - *full_since_ < 2 * kAgain ? kInUse : kNone);
    } catch (const std::exception& failure) {
        log::error("cannot delete older releases", {{"channel", name()}, {"why", failure.what()}});
    }
}

void Follower::drop_overtaken() {
    // Each head postpones inspect(), so frequent releases need a limit of their own.
    if (overtaken_) tidy(2 * static_cast<std::size_t>(root().keep));
}

void Follower::tidy(std::size_t keep, KeptReleases::Retain retain) {
    overtaken_ = false;
    const bool any = kept_.tidy(keep, retain, [this](const ReleaseName& one) {
        return head() && (one == head()->head.newest() || one == due() || one == begun_);
    });
    if (any) changed();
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
    fetch_.stop();
    state_ = Idle{};
    // Others still fetch what we have: what this machine alone needs done can wait.
    again_at_ = calls_.engine().now() + kTidyEvery;
    trouble_.clear();
    if (begun_ && record_.told == begun_ && record_.told_ended) {
        begun_.reset();
        overtaken_ = true;
    }
    const auto wish = goal();
    if (wish) {
        LocalRelease* const release = record_.releases.find(*wish);
        if (release != nullptr && (release->adopted || (kept_.was_changed(*release) && may_repair(*release))))
            return fetch_again(*release);
        if (release == nullptr || !release->complete) return obtain(*wish);
        const LocalRelease* const used = kept_.current();
        if (used == nullptr || used->name != release->name) {
            if (!release->healthy && !hooks_.check.empty()) return check(*release);
            return switch_to(*release);
        }
        if (record_.told != release->name || !record_.told_ended) return switch_to(*release);
    }
    // What is not to be used here yet is fetched, so that its wave finds it here.
    if (!head()) return;
    const LocalRelease* const next = record_.releases.find(head()->head.newest());
    if (next != nullptr && next->adopted) return fetch_again(*next);
    if (next == nullptr || !next->complete) obtain(head()->head.newest());
}

void Follower::move_to_head() {
    begun_.reset();
    calls_.stop_hook(*this);
    overtaken_ = true;
    step();
    if (!fetch_.asks()) drop_overtaken();
}

bool Follower::is_advancing(const ReleaseName& release) const {
    if (!std::holds_alternative<Obtaining>(state_)) return !std::holds_alternative<Idle>(state_);
    const bool is_repair = record_.told == release;
    return !is_repair && fetch_.is_advancing(release);
}

bool Follower::is_behind() const {
    const auto wish = goal();
    const LocalRelease* const release = wish ? record_.releases.find(*wish) : nullptr;
    return release != nullptr && release->complete && release != kept_.current();
}

bool Follower::may_repair(const LocalRelease& release) {
    if (&release != kept_.current()) return true;
    const bool held_back = repairs_.holds_back(release.name);
    const bool allowed = repairs_.take(release.name, calls_.engine().now());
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
    if (!std::holds_alternative<Idle>(state_)) return;
    if (used != nullptr && kept_.was_changed(*used)) {
        if (may_repair(*used)) return fetch_again(*used);
    } else if (used != nullptr && kept_.current_was_changed(*used) && may_repair(*used)) {
        log::warning("'current' differs from its release: restoring it", {{"channel", name()}});
        return switch_to(*record_.releases.find(used->name));
    }
    tidy(static_cast<std::size_t>(root().keep));
}

std::string Follower::take_head(std::string_view bytes, HeadSource source) {
    std::string why;
    guarded([&] {
        const auto before = goal();
        const TrustedHead::Answer answer = trust_.offer(bytes, calls_.engine().now(), source);
        why = answer.why;
        if (!answer.is_new) return;
        trust_.write_to(record_);
        record_.given_up = 0;  // its sequence may be the new one too, where another key has signed that
        record_.failure.clear();
        changed();
        log::info("new head", {{"channel", name()},
                               {"release", std::to_string(head()->head.release)},
                               {"sequence", std::to_string(sequence())}});
        begun_.reset();
        if (answer.continues && before && is_advancing(*before)) {
            if (before != due()) begun_ = before;
            return;
        }
        const bool runs = std::holds_alternative<Checking>(state_) || std::holds_alternative<Telling>(state_);
        if (runs && goal() == before) return;  // a program that looks at the right release goes on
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
    record_.given_up = 0;
    record_.failure.clear();
    kept_.forget_vanishing();
    repairs_ = {};
    begun_.reset();
    hooks_ = std::move(hooks);
    save();
    calls_.stop_hook(*this);
    go_on();
}

void Follower::obtain(const ReleaseName& wish) {
    state_ = Obtaining{};
    fetch_.begin(wish);
    look();
}

void Follower::take_package(std::string_view bytes, std::string_view source, const std::string& content) {
    guarded([&] {
        drop_overtaken();
        if (fetch_.take_package(bytes, root(), source, content)) step();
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

void Follower::look() {
    guarded([&] {
        if (!fetch_.look()) make_room();
        if (!begun_) return;
        // A correction should not wait long for the release that it replaces. Skipping only once still
        // ensures progress.
        if (!is_advancing(*begun_) || (fetch_.is_far_from_done() && !std::exchange(skipped_, true)))
            move_to_head();
    });
}

void Follower::written_out(const std::exception_ptr& failure) {
    guarded([&] {
        if (!fetch_.written_out(failure)) return;
        full_since_.reset();
        skipped_ = false;
        step();
    });
}

void Follower::check(const LocalRelease& release) {
    state_ = Checking{release.name};
    calls_.run(*this, hook_job(hooks_, "check", name(), release, record_.folder));
}

void Follower::switch_to(LocalRelease& release) {
    if (unsaved_) save();  // a replay of an older head must be known as one after a crash too
    kept_.switch_to(release);
    log::info("switched", {{"channel", name()}, {"release", std::to_string(release.name.number)}});
    tell(release);
}

void Follower::tell(LocalRelease& release) {
    record_.releases.use(release);
    record_.told = release.name;
    record_.told_ended = false;
    if (hooks_.on_switch.empty()) return told(release);
    changed();
    state_ = Telling{release.name};
    calls_.run(*this, hook_job(hooks_, "switch", name(), release, record_.folder));
}

void Follower::told(LocalRelease& release) {
    record_.told_ended = true;
    release.healthy = true;
    // Where nobody has to be told it does no harm to do it once more.
    hooks_.on_switch.empty() ? changed() : save();
    step();
}

void Follower::hook_ended(const HookResult& result) {
    guarded([&] {
        const std::string why = refusal_of(result);
        if (const auto* const checking = std::get_if<Checking>(&state_)) {
            if (!why.empty()) {
                give_up(checking->name, "--check: " + why);
                return step();
            }
            return switch_to(*record_.releases.find(checking->name));
        }
        const auto* const telling = std::get_if<Telling>(&state_);
        if (telling == nullptr) return;
        LocalRelease& release = *record_.releases.find(telling->name);
        if (why.empty()) return told(release);
        record_.told_ended = true;
        // On the way back there is nothing behind it to go back to.
        if (!gave_up()) {
            const bool was_healthy = std::exchange(release.healthy, false);
            give_up(release.name, "--on-switch: " + why);
            // A superseded release must not stay in use during the next download either.
            const LocalRelease* const last = record_.releases.last_healthy(release.name, root().publish_keys);
            if (!gave_up() && !was_healthy && last != nullptr) begun_ = last->name;
        } else {
            log::error("on-switch hook failed during rollback", {{"channel", name()}, {"why", why}});
            save();
        }
        step();
    });
}

void Follower::give_up(const ReleaseName& release, const std::string& why) {
    if (std::exchange(begun_, std::nullopt)) {
        overtaken_ = true;  // the head's own release has not been tried yet
    } else {
        record_.given_up = sequence();
        record_.failure = why;
    }
    save();
    log::error("release rejected",
               {{"channel", name()}, {"release", std::to_string(release.number)}, {"why", why}});
}

void Follower::tick() {
    look();
    const std::int64_t now = calls_.engine().now();
    const auto calm = [this] {
        return std::holds_alternative<Idle>(state_) || std::holds_alternative<Obtaining>(state_);
    };
    // Before the next request, which puts the inspection off.
    const bool asks_again = fetch_.asks_again(now);
    if (calm() && (asks_again || now >= again_at_)) {
        again_at_ = now + kTidyEvery;
        if (!trouble_.empty() || kept_.was_replaced()) return go_on();
        guarded([this] { inspect(); });
    }
    if (fetch_.asks_again(now)) guarded([this] { step(); });
    // While a program runs it can wait: a full disk must not end that. After trouble go_on() does it.
    if (unsaved_ && calm() && trouble_.empty()) guarded([this] { save(); });
}

void Follower::fetch_again(const LocalRelease& release) {
    if (!release.adopted)
        log::warning("a release was modified: downloading it again",
                     {{"channel", name()}, {"release", std::to_string(release.name.number)}});
    if (record_.told == release.name) record_.told_ended = false;  // who uses it has read the wrong one
    kept_.reopen(release);
    obtain(release.name);
}

void Follower::leave() {
    calls_.stop_hook(*this);
    fetch_.stop();
    state_ = Idle{};
    begun_.reset();
    trust_.forget_head();
    guarded([this] {
        tidy(kAll);  // what is unfinished goes
        kept_.leave();
    });
}

FollowView Follower::view() const {
    FollowView view;
    view.channel = name();
    view.folder = record_.folder;
    view.placement = record_.placement;
    view.labels = record_.labels;
    view.check = hooks_.check;
    view.on_switch = hooks_.on_switch;
    view.hook_timeout = hooks_.seconds;
    view.why = trouble_.empty() ? fetch_.trouble() : trouble_;
    if (view.why.empty() && kept_.has_vanished())
        view.why = "its directory had vanished: mount its disk, or 'shoal follow' it again to accept that";
    view.refused = trust_.refused();
    const LocalRelease* const used = kept_.current();
    view.current = used == nullptr ? 0 : used->name.number;
    if (view.why.empty() && obstructed_ && used == nullptr)
        view.why = "'current' contains files that belong to no release: move it away";
    for (const LocalRelease& release : record_.releases.all())
        if (release.complete) view.kept.push_back(release.name.number);
    if (!head()) return view;
    view.newest = head()->head.release;
    if (const auto assigned = due()) view.due = assigned->number;
    view.sequence = sequence();
    view.stale = head()->head.expires <= calls_.engine().now();
    const LocalRelease* const next = record_.releases.find(head()->head.newest());
    if (gave_up()) {
        view.state = FollowState::kFailed;
        view.why = record_.failure;
    } else if (next == nullptr || !next->complete) {
        view.state = FollowState::kFetching;
    } else if (next != used) {
        view.state = FollowState::kFetched;
    } else if (repairs_.holds_back(next->name)) {
        view.state = FollowState::kFailed;
        view.why = "a program keeps writing to the release: stop it, and run 'shoal follow' again";
    } else {
        const bool told = record_.told == next->name && record_.told_ended;
        view.state = told ? FollowState::kHealthy : FollowState::kSwitched;
    }
    if (const auto number = download()) {
        const TorrentView torrent = calls_.engine().view(*number);
        view.progress = progress_of(torrent);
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
