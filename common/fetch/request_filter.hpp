#pragma once

#include "common/fetch/http_request.hpp"

namespace shoal::fetch {

/// Changes a request before it is sent, or refuses it by throwing Error. It is called on any thread.
using RequestFilter = void (*)(HttpRequest& request);

/// Applies `filter` to all later requests of this process.
void set_request_filter(RequestFilter filter);
HttpRequest filtered(HttpRequest request);

}  // namespace shoal::fetch
