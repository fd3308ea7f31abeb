#include "common/http/message.hpp"

#include "common/text/text.hpp"

namespace shoal::http {
std::string_view Request::header(std::string_view name) const {
    for (const Header& header : headers) {
        if (equal_ignoring_case(header.name, name)) return header.value;
    }
    return {};
}

void Request::header_lines(std::string_view name, std::vector<std::string_view>& values) const {
    for (const Header& header : headers) {
        if (equal_ignoring_case(header.name, name)) values.push_back(header.value);
    }
}

void Response::clear_body() {
    constexpr std::size_t kMaxKeptBytes = 8U << 10;
    body.clear();
    if (body.capacity() > kMaxKeptBytes) body.shrink_to_fit();
    shared = {};
}

void Response::clear() {
    status = 200;
    reason = {};
    content_type = "text/plain; charset=utf-8";
    clear_body();
    headers.clear();
    close = false;
    events.reset();
    take_over = nullptr;
}

}  // namespace shoal::http
