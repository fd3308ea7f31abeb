#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "common/base/error.hpp"
#include "common/fetch/http_request.hpp"

namespace shoal::sources {

/// The server has answered with an error status. The message quotes it, and gives advice for known causes.
class Refused : public Error {
  public:
    /// @param no_key_advice  for status 401 and 403; may be empty
    /// @param answer         with the beginning of its body, where an object store names the error
    Refused(const std::string& label, const std::string& no_key_advice, const fetch::HttpAnswer& answer);

    /// "403 Forbidden (AccessDenied)", followed by the server's message if that says more.
    [[nodiscard]] const std::string& answer() const { return answer_; }
    [[nodiscard]] long status() const { return status_; }
    [[nodiscard]] const fetch::HttpAnswer& response() const { return *response_; }
    /// Asking again would not help, but asking otherwise may.
    [[nodiscard]] bool is_final() const;
    /// Status 401 or 403.
    [[nodiscard]] bool denies_access() const;
    /// The bucket's region, if an object store has named a valid one.
    [[nodiscard]] const std::string& region() const { return region_; }
    /// By Retry-After, or as a Hugging Face hub by "RateLimit: ...;t=N"; at most five minutes.
    [[nodiscard]] std::chrono::seconds requested_pause() const { return requested_pause_; }

  private:
    std::shared_ptr<const fetch::HttpAnswer> response_;
    std::string answer_;
    long status_;
    std::string region_;
    std::chrono::seconds requested_pause_;
};

}  // namespace shoal::sources
