#pragma once

#include <string>
#include <vector>

#include "common/base/mutex.hpp"
#include "sources/content_source.hpp"
#include "sources/retry_rule.hpp"

namespace shoal::sources {

/// Applies one RetryRule to all requests of a source. For any thread.
class RequestGate {
  public:
    /// The permission for one request. It counts as answered unless retries() is called.
    class Attempt {
      public:
        /// Waits until the rule allows a request. Throws Error (kInterrupted) about `label`.
        Attempt(RequestGate& gate, const std::string& label, const Stopped& stopped);
        Attempt(const Attempt&) = delete;
        Attempt& operator=(const Attempt&) = delete;
        ~Attempt();

        void note_content() { brought_content_ = true; }
        /// Ends the request as failed, and returns whether to make another attempt.
        /// @param cause  for the notice of a long delay
        bool retries(const RetryRule::Failure& failure, const std::string& cause);

      private:
        RequestGate& gate_;
        bool began_beside_others_ = false;
        bool brought_content_ = false;
        bool failed_ = false;
    };

    /// See RetryRule.
    explicit RequestGate(bool survives_outages = true) : rule_(survives_outages) {}

    /// See ContentSource::take_notices().
    std::vector<std::string> take_notices();

  private:
    Mutex mutex_;
    Condition ended_;
    RetryRule rule_ SHOAL_GUARDED_BY(mutex_);
    std::vector<std::string> notices_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::sources
