#include "tracker/desk/announce_desk.hpp"

#include <utility>

#include "tracker/swarm/swarm_table.hpp"

namespace shoal::tracker {
namespace {

constexpr std::uint64_t kMillisecondsASecond = 1000;

}  // namespace

AnnounceDesk::AnnounceDesk(SwarmTable& swarms, AccessControl& access, std::function<UnixSeconds()> now)
    : swarms_(swarms), access_(access), now_(std::move(now)) {}

std::optional<Failure> AnnounceDesk::announce(const Caller& caller, const Parsed<AnnounceRequest>& parsed,
                                              AnnounceAnswer& answer) {
    const UnixSeconds now = now_();
    const AnnounceRequest* const request = parsed.request();
    const auto admitted =
        access_.admit(caller, request != nullptr ? &request->info_hash : nullptr, now * kMillisecondsASecond);
    if (const auto* failure = std::get_if<Failure>(&admitted)) return *failure;
    if (request == nullptr) return parsed.failure();
    const Source& source = std::get<Source>(admitted);
    const PeerContact contact = access_.contact_of(*request, source);
    if (const auto failure = swarms_.announce(*request, contact, now, answer)) return failure;
    // A client whose proxy does not say where it is must not take the proxy's address for its own.
    answer.external_ip = source.known ? std::optional(source.address) : std::nullopt;
    return std::nullopt;
}

std::expected<UnixSeconds, Failure> AnnounceDesk::report(const Caller& caller,
                                                         const Parsed<ProgressReport>& parsed) {
    const UnixSeconds now = now_();
    const ProgressReport* const report = parsed.request();
    // It changes only swarms in which an announce was admitted, so the allow list need not be asked.
    const auto admitted = access_.admit(caller, nullptr, now * kMillisecondsASecond);
    if (const auto* failure = std::get_if<Failure>(&admitted)) return std::unexpected(*failure);
    if (report == nullptr) return std::unexpected(parsed.failure());
    AnnounceRequest sender;
    sender.peer_id = report->peer_id;
    const auto interval =
        swarms_.report(*report, access_.contact_of(sender, std::get<Source>(admitted)), now);
    if (!interval) return std::unexpected(Failure{"announce first", 1});
    return *interval;
}

std::optional<Failure> AnnounceDesk::scrape(const Caller& caller, const Parsed<ScrapeRequest>& parsed,
                                            std::vector<SwarmCounts>& counts) {
    const auto admitted = access_.admit(caller, nullptr, now_() * kMillisecondsASecond);
    if (const auto* failure = std::get_if<Failure>(&admitted)) return *failure;
    if (parsed.request() == nullptr) return parsed.failure();
    const ScrapeRequest& request = *parsed.request();
    if (request.info_hashes.empty())
        return Failure{"name the info_hash to scrape; a scrape of everything is not allowed"};
    counts.clear();
    for (const InfoHash& info_hash : request.info_hashes) counts.push_back(swarms_.scrape(info_hash));
    return std::nullopt;
}

void AnnounceDesk::prefetch(std::span<const ExpectedAnnounce> announces) const {
    swarms_.prefetch(announces);
}

bool AnnounceDesk::gains_from_prefetch() const {
    return swarms_.gains_from_prefetch();
}

}  // namespace shoal::tracker
