#include "client/mirror/mirror.hpp"

#include <fmt/format.h>

#include "client/mirror/web/routes.hpp"
#include "common/base/log.hpp"
#include "common/base/time_of_day.hpp"
#include "common/http/next_request.hpp"
#include "common/metrics/page.hpp"
#include "common/text/url_secrets.hpp"

namespace shoal::mirror {
namespace {

constexpr std::size_t kMaxRequests = 512;

bool is_containerd_pull(const Exchange& client) {
    return client.status() == 200 && client.path.contains("/manifests/") && client.is_containerd();
}

}  // namespace

Mirror::Mirror(const MirrorOptions& options, client::Swarm& swarm, OnMainThread on_main_thread, Admits admits,
               StoreRoutes::ObeysUserOf obeys_user_of)
    : context_{options, swarm},
      on_main_thread_(std::move(on_main_thread)),
      admits_(std::move(admits)),
      server_(server_options(), std::bind_front(&Mirror::accept, this)) {
    if (!options.prefixes.empty())
        store_.emplace(options, *context_.counters, std::bind_front(&Mirror::open, this),
                       std::move(obeys_user_of));
}

http::ServerOptions Mirror::server_options() const {
    http::ServerOptions server;
    server.listen = context_.options.listen;
    server.max_connections = 1024;
    server.on_refusal = [this](const http::Request& request, http::Response& response) {
        if (response.status != 413 || !store_ ||
            !store_->serves(request.path, request.header("Authorization")))
            return;
        response.status = 405;
        response.content_type = "application/xml";
        response.body = s3_error_document("MethodNotAllowed", fmt::format("shoal mirror: {}", kReadOnly));
    };
    return server;
}

void Mirror::start() {
    cache_.load();
    answers_.start();
    server_.start();
    for (const Endpoint& address : server_.addresses())
        log::info("mirror port", {{"address", address.to_string()}});
    if (context_.options.trackers.empty())
        log::warning("the mirror shares nothing, because there is no fleet file and no --mirror-tracker");
    if (store_ && !context_.options.closed)
        log::warning("the mirror caches and shares the objects of a store only in a closed fleet");
}

void Mirror::refuse_new_pulls() {
    refusing_pulls_ = true;
    preheats_.cancel();
}

bool Mirror::is_busy() {
    return running_ > 0 || std::chrono::steady_clock::now() < last_response_.load() + std::chrono::seconds(1);
}

void Mirror::stop() {
    stopping_ = true;
    preheats_.cancel();
    server_.stop();
    cache_.close();
    requests_.join();
    context_.threads.join();
    answers_.stop();
}

void Mirror::accept(const http::Request& request, http::Response& response) {
    if (const IpAddress& sender = request.remote.address; !clients_.allows(sender, interface_towards)) {
        response.status = 403;
        response.body = fmt::format(
            "403: the mirror does not serve {}; add its network, or the interface {}, to --mirror-clients\n",
            sender.to_string(), interface_towards(sender));
    } else if (!admits_(request)) {
        response.status = 403;
        response.body =
            "403: the mirror refuses web pages and unknown host names; use its IP address, or allow the name "
            "with --rpc-host-name\n";
    } else if (running_ >= kMaxRequests) {
        routes_.counters.add_failure({}, Cause::kOverloaded);
        response.status = 503;
        response.headers.emplace_back("Retry-After", "1");
        response.body = "503: the mirror has too many requests\n";
    } else {
        response.take_over =
            [this, client = std::make_shared<Exchange>(request, stopping_)](FileDescriptor socket) {
                client->attach(std::move(socket));
                try {
                    ++running_;
                    const std::shared_ptr<void> counted(nullptr, [this](void*) { --running_; });
                    start_task(requests_, "mirror request",
                               [this, client, counted] { serve_connection(client); });
                } catch (const std::system_error& failure) {
                    log::error("the mirror cannot start a thread", {{"why", failure.what()}});
                }
            };
    }
}

void Mirror::serve_connection(std::shared_ptr<Exchange> client) {
    constexpr std::chrono::milliseconds kNextRequestWait{20};
    while (true) {
        serve(*client);
        last_response_ = std::chrono::steady_clock::now();
        std::optional<FileDescriptor> idle = client->take_idle_socket();
        if (!idle) return;
        const Endpoint remote = client->remote;
        const auto take = [&](const http::Request& request) {
            client = admits_(request) ? std::make_shared<Exchange>(request, stopping_) : nullptr;
            return client != nullptr;
        };
        if (stopping_ || running_ > kMaxRequests / 2 ||
            !http::take_next_request(idle->get(), remote, kNextRequestWait, take))
            return server_.take_back(*std::move(idle), remote);
        client->attach(*std::move(idle));
    }
}

void Mirror::serve(Exchange& client) {
    const auto began = std::chrono::steady_clock::now();
    try {
        if (refusing_pulls_ && client.is_ping()) return client.refuse(503, "the daemon is stopping");
        answer(client);
        if (is_containerd_pull(client))
            last_containerd_pull_ = time_of_day().time_since_epoch() / std::chrono::milliseconds(1);
        // Without credentials, 401 is only the challenge.
        if (client.status() == 401 && client.header("authorization").empty()) return;
        if (const auto cause = cause_of(client.status()))
            report_failure(client, cause, "the upstream answers " + std::to_string(client.status()));
    } catch (const std::exception& failure) {
        if (client.is_disconnected()) {
            if (!client.has_begun() && std::chrono::steady_clock::now() > began + std::chrono::seconds(5))
                report_failure(client, Cause::kTimeout, "the client left before the upstream answered");
            return;
        }
        const std::string why = without_url_secrets(failure.what());
        report_failure(client, cause_of(failure), why);
        const auto* const refusal = dynamic_cast<const HttpError*>(&failure);
        // Otherwise the connection closes before the stated length, which every client notices.
        if (!client.has_begun()) client.refuse(refusal != nullptr ? refusal->status : 502, why);
    }
}

void Mirror::report_failure(const Exchange& client, std::optional<Cause> cause, const std::string& why) {
    if (cause) routes_.counters.add_failure(client.upstream, *cause);
    // Clients try routes and registries that they can do without.
    log::write(cause && cause != Cause::kUnknownUpstream ? log::Level::kWarning : log::Level::kInfo,
               "mirror request failed", {{"path", client.path}, {"why", why}});
}

BlobHandle Mirror::open(const RemoteBlob& remote, bool only_cached) {
    BlobHandle handle = cache_.open_again(remote.id);
    if (handle.file) return handle;
    const auto in_cache = [&] {
        const TimePoint now = std::chrono::steady_clock::now();
        if (!only_cached || cache_.has_complete(remote.id, now)) handle = cache_.open(remote, now);
    };
    if (remote.id.size > 0 && !on_main_thread_(in_cache)) throw HttpError(503, "the daemon is stopping");
    return handle;
}

void Mirror::answer(Exchange& client) {
    if (store_ && store_->serves(client.path, client.header("authorization"))) return store_->answer(client);
    const std::shared_ptr<const BlobRequest> request = route(client, routes_);
    if (!request) return;
    BlobResponse response(client, *request, context_);
    if (!request->may_share)
        log::warning("a private blob is cached and shared only in a closed fleet",
                     {{"source", request->remote.source}});
    response.send(request->may_share ? open(request->remote, response.is_excerpt()) : BlobHandle());
}

std::string Mirror::metrics() const {
    const Counters& counters = *context_.counters;
    metrics::Page page;
    page.metric("shoal_mirror_bytes_total", "counter",
                "Bytes of blobs that came from an upstream, came from peers, or were served as cache hits.");
    page.sample({{"source", "upstream"}}, counters.upstream_bytes);
    page.sample({{"source", "peer"}}, counters.peer_bytes);
    page.sample({{"source", "cache"}}, counters.cache_bytes);
    page.counter("shoal_mirror_digest_failures_total", "Copies of blobs that did not match their digest.",
                 counters.digest_failures);
    routes_.counters.write(page);
    page.gauge("shoal_mirror_cache_bytes", "Size of the cached and arriving blobs.", cache_.size());
    page.gauge("shoal_mirror_cache_limit_bytes", "Maximum size of the cache.", cache_.limit());
    return page.take();
}

daemon::PreheatProgress Mirror::preheat(const std::string& id, const daemon::PreheatRequest& request) {
    if (!is_upstream_name(request.upstream))
        throw Error(ExitCode::kUsage, "upstream", "this is not the name of an upstream");
    return preheats_.follow(id, server_.addresses().front().to_string(), request);
}

daemon::MirrorView Mirror::view() {
    cache_.work(
        std::chrono::steady_clock::now());  // a blob that a client has just received counts as complete
    return {server_.addresses().front().to_string(),
            context_.options.upstreams,
            cache_.limit(),
            cache_.size(),
            cache_.views(),
            last_containerd_pull_};
}

}  // namespace shoal::mirror
