#pragma once

#include <atomic>
#include <functional>
#include <string>

#include "client/mirror/allowed_clients.hpp"
#include "client/mirror/cache/blob_cache.hpp"
#include "client/mirror/preheat_jobs.hpp"
#include "client/mirror/s3/store_routes.hpp"
#include "client/mirror/web/exchange.hpp"
#include "client/mirror/web/route_context.hpp"
#include "common/http/server.hpp"

namespace shoal::mirror {

/// A pull-through mirror of container registries, model hubs and an object store (docs/mirror.md). Each
/// request has its own thread. The public functions are for the daemon's main thread.
class Mirror final : public daemon::MirrorControl {
  public:
    /// Runs a function on the main thread and waits for it. Returns false if the daemon is stopping.
    using OnMainThread = std::function<bool(const std::function<void()>&)>;
    using Admits = std::function<bool(const http::Request&)>;

    /// Binds the port. Throws Error.
    /// @param options  outlive this object, like `swarm`
    Mirror(const MirrorOptions& options, client::Swarm& swarm, OnMainThread on_main_thread, Admits admits,
           StoreRoutes::ObeysUserOf obeys_user_of);
    ~Mirror() override { stop(); }

    void start();
    /// Limits all downloads of blobs from upstreams, in bytes a second; 0 means no limit.
    void limit_upstreams(std::uint64_t rate) { context_.counters->upstream_limit.set_rate(rate); }
    /// Sends the clients that begin a pull to the upstream. Those that have begun one are still served.
    void refuse_new_pulls();
    /// Whether a response is running, or has just ended so that its client may request the next blob.
    [[nodiscard]] bool is_busy();
    /// Ends all responses and downloads. OnMainThread must no longer wait.
    void stop();

    [[nodiscard]] BlobCache& cache() { return cache_; }
    /// Samples in the text format of Prometheus.
    [[nodiscard]] std::string metrics() const;
    [[nodiscard]] daemon::MirrorView view() override;
    daemon::BlobRemoval remove(const std::string& digest) override { return cache_.remove(digest); }
    daemon::PreheatProgress preheat(const std::string& id, const daemon::PreheatRequest& request) override;

  private:
    [[nodiscard]] http::ServerOptions server_options() const;
    void accept(const http::Request& request, http::Response& response);
    /// Answers a request, and those that follow at once on its connection.
    void serve_connection(std::shared_ptr<Exchange> client);
    void serve(Exchange& client);
    /// Throws HttpError if the daemon is stopping.
    BlobHandle open(const RemoteBlob& remote, bool only_cached);
    void answer(Exchange& client);
    void report_failure(const Exchange& client, std::optional<Cause> cause, const std::string& why);

    CacheContext context_;
    BlobCache cache_{context_};
    const OnMainThread on_main_thread_;
    const Admits admits_;
    const AllowedClients clients_{context_.options.clients};
    PublicAnswers answers_{context_.options, context_.trackers};
    RouteContext routes_{context_.options, answers_};
    std::optional<StoreRoutes> store_;
    PreheatJobs preheats_;
    std::atomic<std::size_t> running_ = 0;  ///< requests
    std::atomic<TimePoint> last_response_{};
    std::atomic<std::int64_t> last_containerd_pull_ = 0;  ///< see MirrorView
    std::atomic<bool> refusing_pulls_ = false;
    std::atomic<bool> stopping_ = false;
    /// A thread keeps its connection to the object store.
    ThreadPool requests_{ThreadPool::kUnlimited, nullptr, std::chrono::seconds(5)};
    http::Server server_;
};

}  // namespace shoal::mirror
