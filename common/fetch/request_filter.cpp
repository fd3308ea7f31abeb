#include "common/fetch/request_filter.hpp"

#include <atomic>

namespace shoal::fetch {
namespace {

std::atomic<RequestFilter>& installed_filter() {
    static std::atomic<RequestFilter> filter{nullptr};
    return filter;
}

}  // namespace

void set_request_filter(RequestFilter filter) {
    installed_filter() = filter;
}

HttpRequest filtered(HttpRequest request) {
    if (const RequestFilter filter = installed_filter()) filter(request);
    return request;
}

}  // namespace shoal::fetch
