#include "client/mirror/web/exchange.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/sendfile.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <nlohmann/json.hpp>

#include "common/base/error.hpp"
#include "common/base/time_of_day.hpp"
#include "common/http/response_head.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"

namespace shoal::mirror {
namespace {

std::string first_field(const std::string& query, std::string_view name) {
    for (const auto& [key, value] : parse_query(query))
        if (key == name) return value;
    return {};
}

}  // namespace

std::vector<std::pair<std::string, std::string>> parse_query(std::string query) {
    std::ranges::replace(query, '+', ' ');
    std::vector<std::pair<std::string, std::string>> fields;
    for (std::string_view pair : split_at(query, '&')) {
        const std::string name = percent_decoded(take_until(pair, '=')).value_or("");
        if (!name.empty()) fields.emplace_back(name, percent_decoded(pair).value_or(""));
    }
    return fields;
}

std::string s3_error_document(std::string_view code, std::string_view message) {
    std::string text;
    for (const char c : printable(message))
        text += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : std::string(1, c);
    return fmt::format(
        R"(<?xml version="1.0" encoding="UTF-8"?><Error><Code>{}</Code><Message>{}</Message></Error>)", code,
        text);
}

Exchange::Exchange(const http::Request& request, const std::atomic<bool>& stopping)
    : method(request.method),
      path(request.path),
      query(request.query),
      body(request.body),
      remote(request.remote),
      stopping_(stopping),
      keeps_alive_(request.version == 11 && !lower_case(request.header("connection")).contains("close")) {
    for (const http::Header& line : request.headers) {
        std::string& value = headers_[lower_case(line.name)];
        value.append(value.empty() ? "" : ", ").append(line.value);
    }
}

std::optional<FileDescriptor> Exchange::take_idle_socket() {
    if (!keeps_alive_ || !has_begun() || unsent_ != 0) return std::nullopt;
    return std::move(socket_);
}

std::string Exchange::header(const std::string& name) const {
    const auto found = headers_.find(name);
    return found == headers_.end() ? "" : found->second;
}

std::string Exchange::parameter(std::string_view name) const {
    return first_field(query, name);
}

std::string Exchange::form_field(std::string_view name) const {
    return first_field(body, name);
}

bool Exchange::is_disconnected() const {
    pollfd state{socket_.get(), POLLRDHUP, 0};
    return stopping_ || ::poll(&state, 1, 0) > 0;
}

std::size_t Exchange::written(ssize_t result) const {
    if (result > 0 && !stopping_) return static_cast<std::size_t>(result);
    if (result == 0 || (result < 0 && errno == EIO)) throw file_error("the mirror's cache", EIO);
    if (errno != EAGAIN && errno != EINTR) throw Disconnected();
    // podman reads a layer only as fast as it stores it, so a pause may be long.
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(10);
    for (pollfd state{socket_.get(), POLLOUT, 0}; !stopping_ && std::chrono::steady_clock::now() < deadline;)
        if (::poll(&state, 1, 200) > 0) return 0;
    throw Disconnected();
}

void Exchange::write(std::string_view bytes, int flags) {
    const std::size_t size = bytes.size();
    while (!bytes.empty())
        bytes.remove_prefix(written(::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL | flags)));
    unsent_ -= size;
}

void Exchange::prepare_head(std::optional<ByteRange> range, std::uint64_t size) {
    range_ = range;
    size_ = size;
}

void Exchange::send(std::string_view bytes) {
    if (has_begun()) return write(bytes, 0);
    if (!range_) return send_head(200, size_, bytes);
    response_headers["content-range"] = fmt::format("bytes {}-{}/{}", range_->begin, range_->end - 1, size_);
    send_head(206, range_->end - range_->begin, bytes);
}

void Exchange::send_file(int file, std::uint64_t begin, std::uint64_t end) {
    const std::uint64_t size = end - begin;
    while (begin < end) {
        auto offset = static_cast<off_t>(begin);
        begin += written(::sendfile(socket_.get(), file, &offset, end - begin));
    }
    unsent_ -= size;
}

void Exchange::send_head(long status, std::optional<std::uint64_t> length, std::string_view start) {
    const bool has_body = method != "HEAD" && status != 304;
    keeps_alive_ = keeps_alive_ && (length || !has_body);
    http::Response response;
    response.status = static_cast<int>(status);
    response.content_type.clear();
    if (status != 401) response_headers.erase("www-authenticate");
    response.headers.reserve(response_headers.size());
    for (const auto& [name, value] : response_headers) response.headers.emplace_back(name, printable(value));
    std::string head;
    http::write_response_head(response, length, 11, keeps_alive_, http::http_date(time_of_day()), head);
    if (const std::size_t phrase = std::string_view("HTTP/1.1 502 ").size(); !reason_.empty())
        head.replace(phrase, head.find('\r') - phrase, printable(reason_));
    status_ = status;
    unsent_ = head.size() + (has_body ? length.value_or(0) : 0);
    constexpr std::size_t kMaxCopied = 16 << 10;
    if (!has_body || start.size() <= kMaxCopied) return write(has_body ? head.append(start) : head, 0);
    write(head, MSG_MORE);
    write(start, 0);
}

void Exchange::respond(long status, std::string_view content) {
    send_head(status, content.size(), content);
}

void Exchange::refuse(long status, const std::string& message) {
    using nlohmann::json;
    const std::string text = "shoal mirror: " + message;
    if (!s3_error.empty()) {
        response_headers = {{"content-type", "application/xml"}};
        return respond(status, s3_error_document(s3_error, text));
    }
    response_headers["content-type"] = "application/json";
    response_headers["x-error-message"] = text;
    // containerd reports its first host's failure, and of a HEAD only the status line.
    if (status == 502 && is_containerd()) reason_ = text;
    const json error{{"code", status == 401 ? "UNAUTHORIZED" : "UNKNOWN"}, {"message", text}};
    respond(status, dump_json(json{{"errors", json::array({error})}}) + '\n');
}

}  // namespace shoal::mirror
