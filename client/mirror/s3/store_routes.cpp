#include "client/mirror/s3/store_routes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <set>

#include "common/net/url.hpp"
#include "common/text/text.hpp"
#include "sources/refusal.hpp"
#include "sources/remote_request.hpp"

namespace shoal::mirror {
namespace {

void pass_on_headers(Exchange& client, const fetch::HttpHead& head) {
    static const std::set<std::string_view> of_the_connection{
        "alt-svc",    "connection", "content-length", "date",
        "keep-alive", "location",   "set-cookie",     "transfer-encoding"};
    client.response_headers.clear();
    for (const auto& [name, value] : head.fields)
        if (!of_the_connection.contains(name)) client.response_headers[name] = value;
}

/// Sends the store's answer to the client while it arrives.
class Relay final : public sources::RemoteRequest::Reader {
  public:
    Relay(Exchange& client, std::vector<std::string> headers)
        : client_(client), headers_(std::move(headers)) {
        if (const std::string range = client.header("range"); !range.empty())
            headers_.push_back("range: " + range);
    }

    void run(const sources::RemoteFile& file) {
        using Kind = sources::RemoteRequest::Kind;
        const sources::Stopped stopped = client_.stopped();
        const fetch::HttpHead head =
            sources::RemoteRequest(file, client_.method == "HEAD" ? Kind::kHead : Kind::kDocument, *this,
                                   stopped)
                .run();
        if (!client_.has_begun()) throw HttpError(502, "the store answers " + head.reason);
    }

  private:
    std::vector<std::string> headers() override {
        if (client_.has_begun()) throw HttpError(502, "the store's response has broken off");
        return headers_;
    }
    void take_head(const fetch::HttpHead& head) override {
        pass_on_headers(client_, head);
        client_.send_head(head.status, head.length);
    }
    bool take_body(std::string_view bytes) override {
        client_.send(bytes);
        return true;
    }

    Exchange& client_;
    std::vector<std::string> headers_;
};

/// Throws Refused unless the store accepts the settings. A HEAD would not say which region it expects.
class Probe final : public sources::RemoteRequest::Reader {
  public:
    void run(const sources::RemoteFile& file, const sources::Stopped& stopped) try {
        sources::RemoteRequest(file, sources::RemoteRequest::Kind::kDocument, *this, stopped).run();
    } catch (const sources::Refused& refused) {
        if (refused.status() != 404 && refused.status() != 416) throw;
    }

  private:
    std::vector<std::string> headers() override { return {"range: bytes=0-0"}; }
    bool take_body(std::string_view) override { return false; }
};

void require_other_endpoint(const MirrorOptions& options, const std::string& endpoint) {
    const Url url = parse_url(endpoint).value_or(Url());
    const auto address = IpAddress::parse(url.host);
    if ((url.host == "localhost" || (address && address->is_loopback())) &&
        std::ranges::any_of(options.listen, [&](const Endpoint& own) { return url.port == own.port; }))
        throw Error(ExitCode::kUsage, "AWS_ENDPOINT_URL", "leads the daemon to its own mirror",
                    "give the daemon the store's endpoint, and only its clients the mirror's");
}

}  // namespace

StoreRoutes::StoreRoutes(const MirrorOptions& options, Counters& counters, Open open,
                         ObeysUserOf obeys_user_of)
    : options_(options),
      counters_(counters),
      open_(std::move(open)),
      obeys_user_of_(std::move(obeys_user_of)),
      configured_({}, nullptr) {
    require_other_endpoint(options, configured_.store().endpoint);
    for (const sources::S3Object& prefix : options.prefixes) sources::object_url(prefix, configured_.store());
}

bool StoreRoutes::serves(std::string_view path, std::string_view authorization) const {
    take_until(path, '/');
    return options_.upstreams.empty() || authorization.starts_with("AWS") ||
           std::ranges::contains(options_.prefixes, take_until(path, '/'), &sources::S3Object::bucket);
}

sources::S3Access StoreRoutes::access_for(Exchange& client, const StoreRequest& request) {
    const sources::S3Object& object = request.object;
    Lock lock(mutex_);
    if (const auto found = connected_.find(object.bucket); found != connected_.end()) return found->second;
    lock.unlock();
    sources::S3Access access = configured_;
    try {
        access.connect([&] {
            sources::RemoteFile file = access.file("s3://" + object.bucket, object);
            file.url += request.query;
            Probe().run(file, client.stopped());
        });
    } catch (const sources::Refused& refused) {
        if (!refused.is_final()) throw;
        return access;
    }
    lock.lock();
    return connected_.try_emplace(object.bucket, access).first->second;
}

bool StoreRoutes::may_use_key(Exchange& client, const sources::S3Access& access) const {
    if (obeys_user_of_(client.socket())) return true;
    return access.store().has_key() &&
           is_signed_with(client, access.with_current_key(client.stopped()).key, std::time(nullptr));
}

void StoreRoutes::answer(Exchange& client) {
    client.s3_error = "ServiceUnavailable";
    client.upstream = "s3";
    const StoreRequest request(client, options_.prefixes);
    bool uses_key = true;
    try {
        const sources::S3Access access = access_for(client, request);
        uses_key = may_use_key(client, access);
        const std::string label = fmt::format("s3://{}/{}", request.object.bucket, request.object.key);
        sources::RemoteFile file =
            uses_key ? access.file(label, request.object) : access.anonymous_file(label, request.object);
        file.url += request.query;
        if (!request.is_cacheable || !options_.closed ||
            !send_object(client, request, file, access.identity(request.object) + request.query))
            Relay(client, request.headers).run(file);
    } catch (const sources::Refused& refused) {
        if (client.has_begun()) throw;
        if (!uses_key && refused.denies_access())
            throw s3_refusal(client, 403, "AccessDenied",
                             "sign the request with the daemon's access key, or send it as a user who "
                             "controls the daemon");
        const fetch::HttpAnswer& answer = refused.response();
        if (!refused.is_final() && answer.body.empty()) throw HttpError(503, refused.what());
        pass_on_headers(client, answer.head);
        client.respond(answer.head.status, answer.body);
    }
}

std::optional<fetch::HttpHead> StoreRoutes::describe(Exchange& client, const StoreRequest& request,
                                                     const sources::RemoteFile& file) try {
    // A client that names the version cannot get wrong bytes, and its many ranges would exceed the store's
    // request limit.
    constexpr std::chrono::seconds kDescribedFor{10};
    constexpr std::size_t kMaxRecent = 1000;
    const TimePoint now = std::chrono::steady_clock::now();
    Lock lock(mutex_);
    if (const auto found = recent_.find(file.url);
        found != recent_.end() && now < found->second.described_at + kDescribedFor && file.authorize &&
        !request.is_conditional && !client.header("range").empty() &&
        (client.header("if-match") == found->second.head.etag ||
         (request.has_version_id && client.header("if-match").empty())))
        return found->second.head;
    lock.unlock();

    fetch::HttpHead head = sources::read_head(file, request.headers, client.stopped());
    const std::string storage = head.field("x-amz-storage-class");
    const bool is_archived =
        storage == "GLACIER" || storage == "DEEP_ARCHIVE" || head.fields.contains("x-amz-archive-status");
    if (head.status != 200 || head.length.value_or(0) == 0 || !head.etag.starts_with('"') ||
        !head.content_encoding.empty() ||
        (is_archived && !head.field("x-amz-restore").contains("expiry-date")))
        return std::nullopt;
    lock.lock();
    if (recent_.size() >= kMaxRecent) recent_.clear();
    Recent& recent = recent_[file.url];
    recent = {head, now, recent.head.etag == head.etag ? recent.excerpt_bytes : 0};
    return head;
} catch (const sources::Refused& refused) {
    if (!refused.is_final()) throw;
    return std::nullopt;
}

bool StoreRoutes::is_excerpt(const std::string& url, std::uint64_t bytes) {
    constexpr std::uint64_t kMaxBytes = 1 << 20;
    constexpr std::uint64_t kCostOfRequest = 32 << 10;
    const Lock lock(mutex_);
    std::uint64_t& sum = recent_[url].excerpt_bytes;
    sum += std::max(bytes, kCostOfRequest);
    return bytes <= kMaxBytes && sum <= 2 * kMaxBytes;
}

bool StoreRoutes::send_object(Exchange& client, const StoreRequest& request, sources::RemoteFile file,
                              const std::string& identity) {
    const std::optional<fetch::HttpHead> head = describe(client, request, file);
    if (!head) return false;
    const std::uint64_t size = head->length.value_or(0);
    const std::optional<ByteRange> asked = parse_range(client.header("range"), size);
    if (asked ? asked->begin == asked->end : !client.header("range").empty()) return false;
    const ByteRange range = asked.value_or(ByteRange{0, size});
    pass_on_headers(client, *head);
    client.prepare_head(asked, size);
    if (asked)
        std::erase_if(client.response_headers, [](const auto& one) {
            return one.first.starts_with("x-amz-checksum-") || one.first == "content-md5";
        });
    const bool only_cached = range.end - range.begin < size && is_excerpt(file.url, range.end - range.begin);
    file.listed = true;
    file.gate = std::make_shared<sources::RequestGate>();
    try {
        ObjectResponse(client, range, counters_)
            .send({file, {size, head->etag, {}}, identity}, std::bind_back(open_, only_cached));
    } catch (const sources::OtherVersion&) {
        const Lock lock(mutex_);
        recent_.erase(file.url);
        if (client.has_begun()) throw;
    }
    return client.has_begun();
}

}  // namespace shoal::mirror
