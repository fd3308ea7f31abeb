#pragma once

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "common/fetch/http_loop.hpp"

namespace shoal::client {

/// Notes what is asked; the test gives the answers.
class FakeRequests : public fetch::HttpRequests {
  public:
    std::vector<std::string> urls;
    std::vector<Id> cancelled;

    Id ask(fetch::HttpRequest request, std::size_t) override { return listen(std::move(request)); }
    Id listen(fetch::HttpRequest request) override {
        urls.push_back(request.url);
        return urls.size();
    }
    void cancel(Id id) override { cancelled.push_back(id); }
};

}  // namespace shoal::client
