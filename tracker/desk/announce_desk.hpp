#pragma once

#include <expected>
#include <functional>
#include <optional>
#include <span>
#include <variant>
#include <vector>

#include "tracker/access/access_control.hpp"
#include "tracker/model/announce.hpp"
#include "tracker/model/failure.hpp"
#include "tracker/model/record.hpp"

namespace shoal::tracker {

class SwarmTable;

/// What a front end made of the bytes: a request, or why it is none. A malformed request also counts for its
/// source's rate. A view: the request must outlive it.
template <class Request>
class Parsed {
  public:
    Parsed(const Request& request) : request_(&request) {}
    Parsed(const Failure& failure) : failure_(failure) {}
    Parsed(const std::variant<Request, Failure>& either) : request_(std::get_if<Request>(&either)) {
        if (request_ == nullptr) failure_ = std::get<Failure>(either);
    }
    /// Null for a malformed one.
    [[nodiscard]] const Request* request() const { return request_; }
    [[nodiscard]] const Failure& failure() const { return failure_; }

  private:
    const Request* request_ = nullptr;
    Failure failure_;
};

/// Decides about announces and scrapes, whatever they came over: rate, key, form, swarm, then where the
/// announcer can be dialled. The front ends (HTTP, UDP) parse requests for it and write its answers.
/// Thread-safe.
class AnnounceDesk {
  public:
    AnnounceDesk(SwarmTable& swarms, AccessControl& access, std::function<UnixSeconds()> now);

    /// @param answer  filled in, all but the tracker id; its memory is used again. Undefined after a refusal
    /// @return why the announce is refused
    [[nodiscard]] std::optional<Failure> announce(const Caller& caller, const Parsed<AnnounceRequest>& parsed,
                                                  AnnounceAnswer& answer);
    /// @return seconds until the sender's next report, or why this one is refused
    [[nodiscard]] std::expected<UnixSeconds, Failure> report(const Caller& caller,
                                                             const Parsed<ProgressReport>& parsed);
    /// @param counts  gets an entry for each info-hash, in their order; zeros for an unknown one. Undefined
    ///                after a refusal
    /// @return why the scrape is refused
    [[nodiscard]] std::optional<Failure> scrape(const Caller& caller, const Parsed<ScrapeRequest>& parsed,
                                                std::vector<SwarmCounts>& counts);
    /// For a front end that knows which announces come next: see SwarmTable::prefetch().
    void prefetch(std::span<const ExpectedAnnounce> announces) const;
    [[nodiscard]] bool gains_from_prefetch() const;

  private:
    SwarmTable& swarms_;
    AccessControl& access_;
    std::function<UnixSeconds()> now_;
};

}  // namespace shoal::tracker
