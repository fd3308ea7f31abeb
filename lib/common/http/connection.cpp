#include "common/http/connection.hpp"

#include <boost/asio/error.hpp>
#include <boost/asio/post.hpp>
#include <boost/beast/http/error.hpp>
#include <exception>
#include <tuple>

#include "common/base/log.hpp"
#include "common/http/plain_stream.hpp"
#include "common/http/request_parser.hpp"
#include "common/http/response_head.hpp"
#include "common/http/tls_stream.hpp"
#include "common/http/worker.hpp"

namespace shoal::http {
namespace {

constexpr std::size_t kReadSize = 4096;
// The type of a client's first TLS record. No HTTP request begins with it.
constexpr char kTlsHandshake = 22;
constexpr auto kLingerTime = std::chrono::seconds(2);
constexpr auto kForever = std::chrono::hours(24 * 365);
// Of a body: a longer one gets more time as it arrives.
constexpr std::size_t kTimedAtOnce = std::size_t{1} << 20;
// Of an answer: the same as it is sent.
constexpr std::size_t kWrittenAtOnce = std::size_t{64} << 10;
// A client of a channel that lets this many events wait is not reading.
constexpr std::size_t kMostFrames = 32;

}  // namespace

template <class Stream>
void Connection<Stream>::join_worker() {
    buffers_ = worker_.lend_buffers();
    if constexpr (!Stream::kTls) buffers_->storage.socket = stream_.descriptor();
    worker_.add(*this);
}

template <class Stream>
Connection<Stream>::~Connection() {
    if (channel_) channel_->unsubscribe(subscription_);
    std::ignore = hold(0);
    buffers_->response.clear_body();
    worker_.return_buffers(std::move(buffers_));
    worker_.remove(*this);
}

template <class Stream>
void Connection<Stream>::start() {
    set_deadline(worker_.now() + worker_.shared().options.request_timeout);
    stream_.async_handshake([self = this->shared_from_this()](error_code ec, std::size_t) {
        if (ec) {
            self->stream_.close();
        } else {
            self->read();
        }
    });
}

template <class Stream>
void Connection<Stream>::resume() {
    keep_alive_ = true;
    receiving_ = false;
    set_deadline(worker_.now() + worker_.shared().options.idle_timeout);
    read();
}

template <class Stream>
void Connection<Stream>::read() {
    const auto space = buffers_->input.prepare(kReadSize);
    if (!tried_) {
        tried_ = true;
        error_code ec;
        const std::size_t bytes = stream_.try_read(space, ec);
        if (ec != boost::asio::error::would_block) {
            on_read(ec, bytes);
            return;
        }
    }
    stream_.async_read(space, [self = this->shared_from_this()](error_code ec, std::size_t bytes) {
        self->on_read(ec, bytes);
    });
}

template <class Stream>
void Connection<Stream>::on_read(error_code ec, std::size_t bytes) {
    if (ec) {
        stream_.close();
        return;
    }
    if (discarding_) {
        read();
        return;
    }
    if (!receiving_) {
        receiving_ = true;
        set_deadline(worker_.now() + worker_.shared().options.request_timeout);
    }
    buffers_->input.commit(bytes);
    if constexpr (!Stream::kTls) {
        const std::string_view received(static_cast<const char*>(buffers_->input.data().data()), bytes);
        if (!parser_ && !keep_alive_ && received.starts_with(kTlsHandshake))
            if (auto tls = worker_.optional_tls())
                return worker_.start_tls(std::move(tls), stream_.release().release(), remote_, received);
    }
    run();
}

template <class Stream>
void Connection<Stream>::run() {
    do {
        switch (parse()) {
            case Parsed::kMore:
                read();
                return;
            case Parsed::kContinue:
                continued_ = true;
                buffers_->head = "HTTP/1.1 100 Continue\r\n\r\n";
                buffers_->response.clear_body();
                if (!write()) return;
                read();
                return;
            case Parsed::kBad:
                refuse();
                break;
            case Parsed::kRequest:
                answer();
                if constexpr (!Stream::kTls) {
                    if (auto& take_over = buffers_->response.take_over)
                        return std::exchange(take_over, nullptr)(stream_.release());
                }
                break;
        }
    } while (write() && finish());
}

template <class Stream>
auto Connection<Stream>::parse() -> Parsed {
    if (!parser_) {
        buffers_->storage.clear();
        continued_ = false;
        timed_ = kTimedAtOnce;
        parser_.emplace(buffers_->storage, worker_.shared().options);
    }
    parse_error_ = {};
    const std::size_t used = parser_->put(buffers_->input.data(), parse_error_);
    buffers_->input.consume(used);
    if (parse_error_ && parse_error_ != beast::http::error::need_more) return Parsed::kBad;
    if (!hold(buffers_->storage.body.size())) {
        parse_error_ = make_error_code(boost::system::errc::not_enough_memory);
        return Parsed::kBad;
    }
    if (parser_->is_done()) return Parsed::kRequest;
    if (parser_->is_header_done() && buffers_->storage.expects_continue && !continued_)
        return Parsed::kContinue;
    if (buffers_->storage.body.size() >= timed_) {
        timed_ += kTimedAtOnce;
        set_deadline(worker_.now() + worker_.shared().options.request_timeout);
    }
    return Parsed::kMore;
}

template <class Stream>
bool Connection<Stream>::hold(std::size_t body_size) {
    if (body_size == held_) return true;
    const std::size_t more = body_size - held_;  // wraps round where it is less, and so does the sum
    held_ = body_size;
    const std::size_t all = worker_.shared().body_bytes.fetch_add(more, std::memory_order_relaxed) + more;
    return body_size == 0 || all <= worker_.shared().options.bodies_limit;
}

template <class Stream>
void Connection<Stream>::answer() {
    worker_.shared().requests.fetch_add(1, std::memory_order_relaxed);
    Request request = buffers_->storage.view();
    request.remote = remote_;
    request.tls = Stream::kTls;
    Response& response = buffers_->response;
    response.clear();
    try {
        worker_.shared().handler(request, response);
    } catch (const std::exception& failure) {
        log::error("request failed", {{"path", std::string(request.path)}, {"error", failure.what()}});
        refuse_with(500);
    }
    const bool is_full = worker_.shared().open_connections.load(std::memory_order_relaxed) >
                         worker_.shared().options.max_connections;
    if (is_full && response.events) {
        worker_.shared().refused.fetch_add(1, std::memory_order_relaxed);
        refuse_with(503);
    }
    const bool keep_alive =
        parser_->keep_alive() && !is_full && !response.close && !response.events && !worker_.draining();
    prepare(keep_alive, request.method != "HEAD");
}

template <class Stream>
void Connection<Stream>::refuse() {
    refuse_with(refusal_status(parse_error_));
    lingering_ = true;
    prepare(false, true);
}

template <class Stream>
void Connection<Stream>::refuse_with(int status) {
    Response& response = buffers_->response;
    response.clear();
    response.status = status;
    response.body = refusal_text(status);
    const auto& on_refusal = worker_.shared().options.on_refusal;
    if (!on_refusal) return;
    Request request = buffers_->storage.view();
    request.remote = remote_;
    request.tls = Stream::kTls;
    on_refusal(request, response);
}

template <class Stream>
void Connection<Stream>::prepare(bool keep_alive, bool with_body) {
    Response& response = buffers_->response;
    const int version = parser_->is_header_done() ? buffers_->storage.version : 11;
    const std::uint64_t size = response.body.size() + response.shared.bytes.size();
    const auto length = response.events ? std::nullopt : std::optional(size);
    write_response_head(response, length, version, keep_alive, worker_.date(), buffers_->head);
    // To HEAD the headers are those of a GET, its Content-Length included.
    if (!with_body) {
        response.clear_body();
        response.events.reset();
    }
    if (response.shared.owner) buffers_->head += response.body;
    channel_ = std::move(response.events);
    keep_alive_ = keep_alive;
}

template <class Stream>
std::string_view Connection<Stream>::body() const {
    const Response& response = buffers_->response;
    return response.shared.owner ? response.shared.bytes : std::string_view(response.body);
}

template <class Stream>
bool Connection<Stream>::write() {
    const std::string& head = buffers_->head;
    error_code ec;
    const std::size_t sent = stream_.try_write({boost::asio::buffer(head), boost::asio::buffer(body())}, ec);
    if (ec) {
        stream_.close();
        return false;
    }
    if (sent == head.size() + body().size()) return true;
    write_from(sent);
    return false;
}

template <class Stream>
void Connection<Stream>::write_from(std::size_t sent) {
    const std::string& head = buffers_->head;
    set_deadline(worker_.now() + worker_.shared().options.write_timeout);
    const std::size_t of_body = sent > head.size() ? sent - head.size() : 0;
    const Parts next{boost::asio::buffer(head) + sent,
                     boost::asio::buffer(body().substr(of_body, kWrittenAtOnce))};
    const std::size_t all = head.size() + body().size();
    stream_.async_write(next, [self = this->shared_from_this(), sent, all](error_code ec, std::size_t more) {
        if (ec || sent + more == all) {
            self->on_written(ec);
        } else {
            self->write_from(sent + more);
        }
    });
}

template <class Stream>
void Connection<Stream>::on_written(error_code ec) {
    if (ec) {
        stream_.close();
    } else if (!parser_->is_done() && !lingering_) {
        read();  // it was "100 Continue": the body follows
    } else if (finish()) {
        run();
    }
}

template <class Stream>
bool Connection<Stream>::finish() {
    buffers_->response.clear_body();
    if (channel_) {
        stream_events();
        return false;
    }
    if (lingering_) {
        linger();
        return false;
    }
    if (!keep_alive_) {
        end();
        return false;
    }
    parser_.reset();
    buffers_->storage.clear();
    std::ignore = hold(0);
    receiving_ = buffers_->input.size() > 0;
    const auto& options = worker_.shared().options;
    if (!receiving_ && worker_.draining()) {
        stream_.close();
        return false;
    }
    set_deadline(worker_.now() + (receiving_ ? options.request_timeout : options.idle_timeout));
    if (receiving_) return true;
    read();
    return false;
}

template <class Stream>
void Connection<Stream>::end() {
    set_deadline(worker_.now() + kLingerTime);
    stream_.async_shut_down([self = this->shared_from_this()](error_code) { self->stream_.close(); });
}

template <class Stream>
void Connection<Stream>::linger() {
    stream_.shut_down_write();
    set_deadline(worker_.now() + kLingerTime);
    discarding_ = true;
    buffers_->input.clear();
    read();
}

template <class Stream>
void Connection<Stream>::stream_events() {
    receiving_ = false;
    discarding_ = true;
    buffers_->input.clear();
    set_deadline(worker_.now() + kForever);
    subscription_ = channel_->subscribe(
        [weak = this->weak_from_this(), &context = worker_.context()](const EventChannel::Frame& frame) {
            boost::asio::post(context, [weak, frame] {
                if (const auto self = weak.lock()) self->push(frame);
            });
        });
    read();  // only to notice the end
}

template <class Stream>
void Connection<Stream>::push(const EventChannel::Frame& frame) {
    if (!frame || frames_.size() >= kMostFrames) {
        stream_.close();
        return;
    }
    frames_.push_back(frame);
    if (frames_.size() == 1) write_frame();
}

template <class Stream>
void Connection<Stream>::write_frame() {
    set_deadline(worker_.now() + worker_.shared().options.write_timeout);
    stream_.async_write({boost::asio::buffer(*frames_.front()), {}},
                        [self = this->shared_from_this()](error_code ec, std::size_t) {
                            if (ec) {
                                self->stream_.close();
                                return;
                            }
                            self->frames_.pop_front();
                            if (!self->frames_.empty()) {
                                self->write_frame();
                            } else {
                                self->set_deadline(self->worker_.now() + kForever);
                            }
                        });
}

template <class Stream>
void Connection<Stream>::drain() {
    if (!receiving_) stream_.close();
}

template class Connection<PlainStream>;
template class Connection<TlsStream>;

}  // namespace shoal::http
