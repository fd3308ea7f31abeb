#include "common/fetch/http_request.hpp"

#include <fmt/format.h>

#include <utility>

#include "common/base/error.hpp"
#include "common/fetch/exchange.hpp"

namespace shoal::fetch {

HttpHead send(const HttpRequest& request, const HttpSink& sink) {
    return HttpConnection().send(request, sink);
}

HttpHead HttpConnection::send(const HttpRequest& request, const HttpSink& sink) {
    if (!handle_) handle_ = open_curl(request.url);
    Exchange exchange(request, sink, handle_);
    return exchange.finish(libcurl().easy_perform(exchange.handle()));
}

HttpAnswer send_for_answer(const HttpRequest& request, std::size_t most) {
    HttpAnswer answer;
    bool too_large = false;
    HttpSink sink;
    sink.body = [&](std::string_view bytes) {
        too_large = bytes.size() > most - answer.body.size();
        if (!too_large) answer.body += bytes;
        return !too_large;
    };
    answer.head = send(request, sink);
    if (too_large) throw Error(ExitCode::kFailed, request.url, fmt::format("has more than {} bytes", most));
    return answer;
}

std::string get_text(const HttpRequest& request, std::size_t most) {
    constexpr long kFirstRefusal = 300;
    HttpAnswer answer = send_for_answer(request, most);
    if (answer.head.status >= kFirstRefusal)
        throw Error(ExitCode::kFailed, request.url, fmt::format("answers {}", answer.head.reason),
                    "check the URL");
    return std::move(answer.body);
}

}  // namespace shoal::fetch
