#pragma once

#include <optional>
#include <string>

#include "client/mirror/answers/answer_sharing.hpp"
#include "client/mirror/cache/mirror_options.hpp"

namespace shoal::mirror {

/// What an answer is about. Hosts find each other's answers by these names, so they are part of the protocol.
struct Subject {
    std::string repository;  ///< its URL
    std::string name;        ///< unique among all upstreams
    /// A digest exposes a wrong answer, so even a host outside a closed fleet may supply it.
    bool verifiable = false;
};

/// The last answers that upstreams gave to requests without credentials, on this host and in the fleet. For
/// any thread.
class PublicAnswers {
  public:
    /// Both arguments outlive this object.
    PublicAnswers(const MirrorOptions& options, TrackerServers& trackers);

    void start() { sharing_.start(); }
    void stop() { sharing_.stop(); }

    /// Keeps the status, the length, the body and the headers that describe content.
    void remember(const Subject& subject, const fetch::HttpAnswer& answer);
    /// The upstream has refused a request without credentials, which voids all earlier answers of that
    /// repository.
    void refuse(const std::string& repository);
    /// Voids the answer if it came from the subject's repository.
    void forget(const Subject& subject);

    /// Returns the newest answer that a trusted host has, unless it is void.
    std::optional<fetch::HttpAnswer> recall(const Subject& subject);
    /// For content whose digest and access the upstream has just confirmed. Without an answer, the caller is
    /// expected to download and remember it, while other hosts wait.
    std::optional<fetch::HttpAnswer> await(const Subject& subject);

  private:
    void put(const StoredAnswer& answer, bool verifiable);
    std::optional<StoredAnswer> newest(const std::string& key, bool verifiable);

    const bool closed_;
    AnswerStore store_;
    AnswerSharing sharing_;
};

}  // namespace shoal::mirror
