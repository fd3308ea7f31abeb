#include "client/push/protocol/tunnel_end.hpp"

#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>

namespace shoal::client::push {

void TunnelEnd::receive(const TunnelData& data) {
    if (data.id != id_ || closed_) return;
    unwritten_ += data.bytes;
    in_flight_ -= std::min<std::size_t>(in_flight_, data.acknowledged);
    other_closed_ = other_closed_ || data.closed;
}

std::optional<TunnelData> TunnelEnd::next() {
    if (closed_) return std::nullopt;
    TunnelData data{id_};
    closed_ = unwritten_.size() > kWindowBytes || !write_socket() || (other_closed_ && unwritten_.empty()) ||
              !read_socket(data.bytes);
    if (closed_) socket_.close();
    data.closed = closed_;
    if (unacknowledged_ >= kWindowBytes / 8) data.acknowledged = std::exchange(unacknowledged_, 0);
    if (data.bytes.empty() && data.acknowledged == 0 && !data.closed) return std::nullopt;
    return data;
}

bool TunnelEnd::write_socket() {
    while (!unwritten_.empty()) {
        const ssize_t count = ::send(socket_.get(), unwritten_.data(), unwritten_.size(), MSG_NOSIGNAL);
        if (count < 0) return errno == EAGAIN;
        unwritten_.erase(0, static_cast<std::size_t>(count));
        unacknowledged_ += static_cast<std::size_t>(count);
    }
    return true;
}

bool TunnelEnd::read_socket(std::string& bytes) {
    if (in_flight_ == kWindowBytes) return true;
    std::array<char, 32 << 10> buffer;
    const ssize_t count =
        ::recv(socket_.get(), buffer.data(), std::min(buffer.size(), kWindowBytes - in_flight_), 0);
    if (count <= 0) return count < 0 && errno == EAGAIN;
    bytes.assign(buffer.data(), static_cast<std::size_t>(count));
    in_flight_ += bytes.size();
    return true;
}

}  // namespace shoal::client::push
