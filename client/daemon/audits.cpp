#include "client/daemon/audits.hpp"

#include <algorithm>
#include <random>
#include <utility>

#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/base/thread_name.hpp"
#include "common/posix/low_priority.hpp"

namespace shoal::daemon {

Audits::Audit& Audits::add(const std::vector<TorrentNumber>& torrents, bool blobs) {
    constexpr std::size_t kMaxKept = 32;
    const std::vector<AuditItem> items = list_(torrents, blobs);
    audits_.remove_if([](const Audit& one) { return one.scheduled && one.items.empty(); });
    if (audits_.size() >= kMaxKept)
        audits_.erase(std::ranges::find_if(audits_, [](const Audit& one) { return one.items.empty(); }));
    Audit& audit = audits_.emplace_back();
    audit.id = std::to_string(std::random_device()());
    audit.items.assign(items.begin(), items.end());
    wake_.signal();
    return audit;
}

std::string Audits::start(const std::vector<TorrentNumber>& torrents, bool blobs) {
    constexpr std::ptrdiff_t kMaxRunning = 8;
    if (std::ranges::count_if(audits_, [](const Audit& one) { return !one.items.empty(); }) >= kMaxRunning)
        throw Error(ExitCode::kFailed, "verify", "too many checks are running",
                    "try again when one has ended");
    return add(torrents, blobs).id;
}

std::optional<std::vector<AuditResult>> Audits::results(const std::string& id) const {
    const auto audit = std::ranges::find(audits_, id, &Audit::id);
    if (audit == audits_.end())
        throw Error(ExitCode::kFailed, "verify",
                    "the daemon does not know this check, and may have restarted", "run the command again");
    return audit->items.empty() ? std::optional(audit->results) : std::nullopt;
}

bool Audits::is_due(std::int64_t now, std::chrono::seconds interval) {
    const std::int64_t before = std::exchange(last_call_, now).value_or(now);
    if (interval.count() <= 0) return false;
    const auto offset = static_cast<std::int64_t>(phase_ % static_cast<std::uint64_t>(interval.count()));
    return (now + offset) / interval.count() > (before + offset) / interval.count() &&
           std::ranges::none_of(audits_,
                                [](const Audit& one) { return one.scheduled && !one.items.empty(); });
}

void Audits::work() {
    if (audits_.empty() || !wake_.take()) return;
    for (Audit& audit : audits_) {
        if (audit.items.empty()) continue;
        while (!audit.items.empty() && advance(audit)) audit.items.pop_front();
        if (!audit.items.empty()) continue;
        const auto count = [&](const char* result) {
            return std::to_string(std::ranges::count(audit.results, result, &AuditResult::result));
        };
        log::info(
            "stored content was checked",
            {{"intact", count("intact")}, {"damaged", count("damaged")}, {"unchecked", count("unchecked")}});
    }
}

bool Audits::advance(Audit& audit) {
    const AuditItem& item = audit.items.front();
    try {
        if (!audit.damage.valid()) {
            audit.check = item.prepare();
            if (!audit.check.find_damage) return true;
            start_reading(audit);
        }
        if (audit.damage.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return false;
        const std::string damage = audit.damage.get();
        if (!damage.empty() && !audit.check.repair(damage))
            throw Error(ExitCode::kFailed, "it was moved or removed meanwhile", "");
        audit.results.push_back({item.name, damage.empty() ? "intact" : "damaged", damage});
    } catch (const std::exception& failure) {
        const auto* const error = dynamic_cast<const Error*>(&failure);
        const bool damaged = error != nullptr && error->code() == ExitCode::kMismatch;
        audit.results.push_back({item.name, damaged ? "damaged" : "unchecked", failure.what()});
    }
    audit.check = {};
    audit.damage = {};
    return true;
}

void Audits::start_reading(Audit& audit) {
    std::promise<std::string> damage;
    audit.damage = damage.get_future();
    audit.reader =
        std::jthread([this, &audit, damage = std::move(damage)](const std::stop_token& stop) mutable {
            name_this_thread("audit");
            if (audit.scheduled) lower_thread_priority();
            try {
                damage.set_value(audit.check.find_damage(stop));
            } catch (const std::exception& failure) {
                damage.set_value(failure.what());
            }
            wake_.signal();
        });
}

}  // namespace shoal::daemon
