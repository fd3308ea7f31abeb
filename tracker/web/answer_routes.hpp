#pragma once

#include <string>
#include <string_view>

#include "common/http/message.hpp"
#include "tracker/web/answer_table.hpp"

namespace shoal::tracker {

/// The routes through which mirrors share the answers of their upstreams. Like a lease, a request needs only
/// to pass the FleetGate. Thread-safe.
class AnswerRoutes {
  public:
    AnswerRoutes();

    [[nodiscard]] static bool owns(std::string_view path);
    void handle(const http::Request& request, http::Response& response);

  private:
    void take_offers(const http::Request& request, http::Response& response);
    void put(const AnswerKey& key, const http::Request& request, http::Response& response);
    void get(const AnswerKey& key, http::Response& response) const;

    const std::string instance_;  ///< differs after each start, so that mirrors offer everything again
    AnswerTable table_;
};

}  // namespace shoal::tracker
