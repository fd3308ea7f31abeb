#include "common/fetch/http_loop.hpp"

#include <curl/curl.h>
#include <fmt/format.h>

#include <exception>
#include <map>
#include <set>
#include <thread>
#include <utility>

#include "common/base/mutex.hpp"
#include "common/fetch/exchange.hpp"
#include "common/posix/wake_event.hpp"

namespace shoal::fetch {
namespace {

constexpr int kLongestWait = 60'000;     // ms; a command ends it
constexpr int kWaitWithoutWakeUp = 100;  // ms
constexpr long kFound = 200;

}  // namespace

class HttpLoop::Worker {
  public:
    Worker(long connections, Authorize authorize)
        : connections_(connections), authorize_(std::move(authorize)) {}
    Worker(const Worker&) = delete;
    Worker& operator=(const Worker&) = delete;
    ~Worker() {
        if (!thread_.joinable()) return;
        {
            const Lock lock(mutex_);
            stop_ = true;
        }
        libcurl().multi_wakeup(multi_.get());
        thread_.join();
    }

    struct Order {
        Id id = 0;
        HttpRequest request;
        std::size_t most = 0;
        bool streams = false;
    };

    void start(Order order) {
        if (!thread_.joinable() && !start_thread()) {
            const Error failure(ExitCode::kFailed, order.request.url, "no file descriptor or memory is free");
            return tell({order.id, {}, true, {}, failure});
        }
        {
            const Lock lock(mutex_);
            orders_.push_back(std::move(order));
        }
        libcurl().multi_wakeup(multi_.get());
    }

    void cancel(Id id) {
        {
            const Lock lock(mutex_);
            cancelled_.insert(id);
            std::erase_if(news_, [id](const News& one) { return one.id == id; });
            if (std::erase_if(orders_, [id](const Order& one) { return one.id == id; }) > 0)
                cancelled_.erase(id);
        }
        if (multi_) libcurl().multi_wakeup(multi_.get());
    }

    std::vector<News> take() {
        const Lock lock(mutex_);
        event_.take();
        return std::exchange(news_, {});
    }

    [[nodiscard]] int file_descriptor() const { return event_.file_descriptor(); }

  private:
    struct Running {
        Order order;
        std::string body;
        bool too_large = false;
        std::unique_ptr<Exchange> exchange;
    };

    /// Returns false if libcurl does not start, which in newer versions needs a free file descriptor.
    bool start_thread() {
        open_curl("http://localhost");  // libcurl itself must be started first
        multi_ = {libcurl().multi_init(), libcurl().multi_cleanup};
        if (!multi_) return false;
        libcurl().multi_setopt(multi_.get(), CURLMOPT_MAX_HOST_CONNECTIONS, connections_);
        thread_ = std::thread([this] { run(); });
        return true;
    }

    /// Under the lock it is dropped where it was cancelled since.
    void tell(News news) {
        const Lock lock(mutex_);
        if (cancelled_.contains(news.id)) return;
        if (!news.over && !news_.empty() && news_.back().id == news.id)
            news_.back().body += news.body;
        else
            news_.push_back(std::move(news));
        event_.signal();
    }

    bool take_body(Running& running, std::string_view bytes) {
        if (running.order.streams) {
            News news;
            news.id = running.order.id;
            news.body = bytes;
            tell(std::move(news));
            return true;
        }
        running.too_large = bytes.size() > running.order.most - running.body.size();
        if (!running.too_large) running.body += bytes;
        return !running.too_large;
    }

    void begin(Order order) {
        auto running = std::make_unique<Running>();
        running->order = std::move(order);
        HttpSink sink;
        if (running->order.streams) sink.head = [](const HttpHead& head) { return head.status == kFound; };
        sink.body = [this, one = running.get()](std::string_view bytes) { return take_body(*one, bytes); };
        const Id id = running->order.id;
        HttpRequest& request = running->order.request;
        try {
            if (authorize_) authorize_(request);
            running->exchange = std::make_unique<Exchange>(request, std::move(sink), open_curl(request.url));
        } catch (const Error& failure) {
            return tell({id, {}, true, {}, failure});
        }
        libcurl().easy_setopt(running->exchange->handle(), CURLOPT_PRIVATE, running.get());
        libcurl().multi_add_handle(multi_.get(), running->exchange->handle());
        running_[id] = std::move(running);
    }

    void end(Running& running, CURLcode result) {
        News news;
        news.id = running.order.id;
        news.over = true;
        try {
            news.head = running.exchange->finish(result);
            news.body = std::move(running.body);
            if (running.too_large)
                throw Error(ExitCode::kFailed, running.order.request.url,
                            fmt::format("has more than {} bytes", running.order.most));
        } catch (const Error& failure) {
            news.error = failure;
        } catch (const std::exception& failure) {
            news.error = Error(ExitCode::kFailed, running.order.request.url, failure.what());
        }
        forget(running.order.id);
        tell(std::move(news));
    }

    void forget(Id id) {
        const auto found = running_.find(id);
        if (found == running_.end()) return;
        libcurl().multi_remove_handle(multi_.get(), found->second->exchange->handle());
        running_.erase(found);
    }

    /// False where the loop is to end.
    bool take_orders() {
        std::vector<Order> orders;
        std::set<Id> cancelled;
        {
            const Lock lock(mutex_);
            if (stop_) return false;
            orders = std::exchange(orders_, {});
            cancelled = std::exchange(cancelled_, {});
        }
        for (const Id id : cancelled) forget(id);
        for (Order& order : orders) begin(std::move(order));
        return true;
    }

    void run() {
        // An older libcurl starts even if no descriptor is free, and can then never be woken.
        const int wait = libcurl().multi_wakeup(multi_.get()) == CURLM_OK ? kLongestWait : kWaitWithoutWakeUp;
        while (take_orders()) {
            int count = 0;
            libcurl().multi_perform(multi_.get(), &count);
            while (const CURLMsg* const message = libcurl().multi_info_read(multi_.get(), &count)) {
                Running* running = nullptr;
                libcurl().easy_getinfo(message->easy_handle, CURLINFO_PRIVATE, &running);
                end(*running, message->data.result);
            }
            libcurl().multi_poll(multi_.get(), nullptr, 0, wait, nullptr);
        }
        while (!running_.empty()) forget(running_.begin()->first);
    }

    long connections_;
    Authorize authorize_;
    WakeEvent event_;
    std::unique_ptr<CURLM, decltype(&curl_multi_cleanup)> multi_{nullptr, nullptr};
    std::map<Id, std::unique_ptr<Running>> running_;  ///< of the thread
    Mutex mutex_;
    std::vector<Order> orders_ SHOAL_GUARDED_BY(mutex_);
    std::set<Id> cancelled_ SHOAL_GUARDED_BY(mutex_);
    std::vector<News> news_ SHOAL_GUARDED_BY(mutex_);
    bool stop_ SHOAL_GUARDED_BY(mutex_) = false;
    std::thread thread_;  ///< from the first request on
};

HttpLoop::HttpLoop(long connections, Authorize authorize)
    : worker_(std::make_unique<Worker>(connections, std::move(authorize))) {}

HttpLoop::~HttpLoop() = default;

HttpLoop::Id HttpLoop::ask(HttpRequest request, std::size_t most) {
    worker_->start({++last_, std::move(request), most, false});
    return last_;
}

HttpLoop::Id HttpLoop::listen(HttpRequest request) {
    request.may_be_silent = true;
    worker_->start({++last_, std::move(request), 0, true});
    return last_;
}

void HttpLoop::cancel(Id id) {
    worker_->cancel(id);
}

int HttpLoop::file_descriptor() const {
    return worker_->file_descriptor();
}

std::vector<HttpLoop::News> HttpLoop::take() {
    return worker_->take();
}

}  // namespace shoal::fetch
