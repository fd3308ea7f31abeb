#pragma once

#include <map>
#include <string>
#include <vector>

#include "client/mirror/web/exchange.hpp"
#include "common/base/mutex.hpp"
#include "common/fetch/http_request.hpp"

namespace shoal::mirror {

struct UpstreamRequest {
    std::string method;
    std::string url;
    std::string authorization{};
    bool immutable = false;  ///< the URL names a digest or a commit
    bool redirects = true;
};

/// Sends the requests whose answers fit in memory, over connections that it keeps. For any thread.
class UpstreamClient {
  public:
    /// Passes on the client's body and its Accept header. If the upstream fails, it repeats an earlier answer
    /// that is immutable and needed no credentials. Throws Error.
    fetch::HttpAnswer ask(const Exchange& client, const UpstreamRequest& request);

  private:
    fetch::HttpAnswer send(const Exchange& client, const UpstreamRequest& request);
    void remember(const std::string& key, const fetch::HttpAnswer& answer);
    std::optional<fetch::HttpAnswer> recall(const std::string& key);

    Mutex mutex_;
    std::vector<fetch::HttpConnection> idle_ SHOAL_GUARDED_BY(mutex_);
    // When the newer map is full, it replaces the older one.
    std::map<std::string, fetch::HttpAnswer> newer_ SHOAL_GUARDED_BY(mutex_);
    std::map<std::string, fetch::HttpAnswer> older_ SHOAL_GUARDED_BY(mutex_);
    std::size_t newer_bytes_ SHOAL_GUARDED_BY(mutex_) = 0;
};

/// Sends an upstream's answer to the client, with only the headers that cannot lead it past the mirror.
void relay(Exchange& client, const fetch::HttpAnswer& answer);

}  // namespace shoal::mirror
