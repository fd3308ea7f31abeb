#include "client/session/interop/utp_refusal.hpp"

#include <linux/filter.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "client/session/internals/udp_sockets.hpp"
#include "client/session/interop/added_places.hpp"
#include "common/base/log.hpp"
#include "common/net/big_endian.hpp"
#include "common/net/socket_address.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

constexpr std::size_t kHeader = 20;
constexpr unsigned kSyn = 0x41;  // type 4, version 1
constexpr char kReset = 0x31;    // type 3, version 1
constexpr unsigned char kExtensionBits = 2;

std::error_code last_error() {
    return {errno, std::generic_category()};
}

bool set_option(int socket, int level, int name, int value) {
    return ::setsockopt(socket, level, name, &value, sizeof value) == 0;
}

/// Two sockets at one address are one group only where these are the same.
void copy_binding(int from, int to, int family) {
    int only_v6 = 0;
    socklen_t size = sizeof only_v6;
    if (family == AF_INET6 && ::getsockopt(from, IPPROTO_IPV6, IPV6_V6ONLY, &only_v6, &size) == 0)
        set_option(to, IPPROTO_IPV6, IPV6_V6ONLY, only_v6);
    std::array<char, 64> device{};
    size = device.size();
    if (::getsockopt(from, SOL_SOCKET, SO_BINDTODEVICE, device.data(), &size) == 0 && size > 0)
        ::setsockopt(to, SOL_SOCKET, SO_BINDTODEVICE, device.data(), size);
}

/// The group's sockets are numbered in the order in which they joined. The program sees the content alone; a
/// packet without content ends it with 0.
bool choose_second_for_first_packets(int socket) {
    std::array<sock_filter, 4> program{{
        // operation, skipped where true, skipped where false, operand
        {BPF_LD | BPF_B | BPF_ABS, 0, 0, 0},
        {BPF_JMP | BPF_JEQ | BPF_K, 0, 1, kSyn},
        {BPF_RET | BPF_K, 0, 0, 1},
        {BPF_RET | BPF_K, 0, 0, 0},
    }};
    const sock_fprog whole{static_cast<unsigned short>(program.size()), program.data()};
    return ::setsockopt(socket, SOL_SOCKET, SO_ATTACH_REUSEPORT_CBPF, &whole, sizeof whole) == 0;
}

using Clock = TorrentDialler::Clock;

/// For epoll_wait(2): rounded up, -1 without an end.
int milliseconds_until(std::optional<Clock::time_point> when) {
    if (!when) return -1;
    const auto wait = std::chrono::ceil<std::chrono::milliseconds>(*when - Clock::now()).count();
    return static_cast<int>(std::max<std::int64_t>(wait, 0));
}

}  // namespace

std::optional<UtpSyn> UtpSyn::parse(std::string_view packet) {
    if (packet.size() < kHeader || static_cast<unsigned char>(packet[0]) != kSyn) return std::nullopt;
    return UtpSyn{.connection = read_big_endian<std::uint16_t>(packet.substr(2)),
                  .sequence = read_big_endian<std::uint16_t>(packet.substr(16)),
                  .old_libutp = static_cast<unsigned char>(packet[1]) == kExtensionBits};
}

std::string utp_reset(const UtpSyn& syn, std::chrono::microseconds now) {
    std::string packet{kReset, 0};
    append_big_endian(packet, syn.connection);
    append_big_endian(packet, static_cast<std::uint32_t>(now.count()));
    packet.resize(kHeader - sizeof syn.sequence);
    append_big_endian(packet, syn.sequence);  // acknowledged
    return packet;
}

FileDescriptor divert_first_packets(int udp_socket, std::error_code& error) {
    sockaddr_storage address{};
    socklen_t size = sizeof address;
    error.clear();
    if (::getsockname(udp_socket, reinterpret_cast<sockaddr*>(&address), &size) == 0) {
        FileDescriptor beside(::socket(address.ss_family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
        copy_binding(udp_socket, beside.get(), address.ss_family);
        if (set_option(udp_socket, SOL_SOCKET, SO_REUSEPORT, 1) &&
            set_option(beside.get(), SOL_SOCKET, SO_REUSEPORT, 1) &&
            ::bind(beside.get(), reinterpret_cast<const sockaddr*>(&address), size) == 0 &&
            choose_second_for_first_packets(beside.get())) {
            return beside;
        }
    }
    error = last_error();
    return FileDescriptor();
}

UtpRefusal::UtpRefusal(bool finished_dial, int incoming_percent, std::shared_ptr<std::atomic<bool>> refused,
                       std::function<bool(const IpAddress&)> may_dial)
    : dialler_(finished_dial),
      incoming_percent_(incoming_percent),
      refused_(std::move(refused)),
      may_dial_(std::move(may_dial)) {
    poll_.add(wake_.file_descriptor(), static_cast<std::size_t>(wake_.file_descriptor()));
    thread_ = std::jthread([this] { answer_until_stopped(); });
}

UtpRefusal::~UtpRefusal() {
    stopping_ = true;
    wake_.signal();
    thread_.join();
}

void UtpRefusal::on_alert(const lt::alert* alert) {
    const std::optional<Endpoint> local = new_udp_socket(alert);
    if (!local) return;
    const Lock lock(mutex_);
    for (const int fd : udp_sockets_at(*local)) {
        if (std::ranges::count(sockets_, fd, &FileDescriptor::get) > 0) continue;
        std::error_code error;
        FileDescriptor beside = divert_first_packets(fd, error);
        try {
            if (!error) poll_.add(beside.get(), static_cast<std::size_t>(beside.get()));
        } catch (const std::system_error& failure) {
            error = failure.code();
        }
        if (error) {
            log::warning("cannot refuse uTP connections, which are slower than TCP",
                         {{"address", local->to_string()}, {"why", error.message()}});
        } else {
            sockets_.push_back(std::move(beside));
        }
    }
}

void UtpRefusal::append_to_resets(Appendix appendix) {
    const Lock lock(mutex_);
    appendix_ = std::move(appendix);
}

void UtpRefusal::release_ports() {
    const Lock lock(mutex_);
    sockets_.clear();
}

std::shared_ptr<lt::torrent_plugin> UtpRefusal::new_torrent(const lt::torrent_handle& torrent,
                                                            lt::client_data_t) {
    // Only one that was dormant is complete by now. Who called for it was refused, and waits.
    const bool was_dormant = torrent.status({}).is_seeding;
    dialler_.add(torrent, was_dormant);
    if (was_dormant) wake_.signal();
    return std::make_shared<AddedPlaces>(torrent, incoming_percent_);
}

void UtpRefusal::answer_until_stopped() {
    while (true) {
        wake_.take();
        if (stopping_) return;  // checked after take(), which could otherwise consume the signal to stop
        const auto next = dialler_.dial(Clock::now());
        for (const std::size_t fd : poll_.ready(std::chrono::milliseconds(milliseconds_until(next))))
            if (static_cast<int>(fd) != wake_.file_descriptor()) answer(static_cast<int>(fd));
    }
}

void UtpRefusal::answer(int socket) {
    while (const auto caller = refuse_until_one_waits(socket)) {
        if (may_dial_ && !may_dial_(caller->address)) continue;
        dialler_.want(*caller, Clock::now());
        if (refused_) *refused_ = true;
    }
}

std::optional<Endpoint> UtpRefusal::refuse_until_one_waits(int socket) {
    std::array<char, 128> bytes{};  // what is longer is cut, and is refused as well
    while (true) {
        const Lock lock(mutex_);
        if (std::ranges::count(sockets_, socket, &FileDescriptor::get) == 0)
            return std::nullopt;  // it was released
        sockaddr_storage from{};
        socklen_t size = sizeof from;
        auto* const address = reinterpret_cast<sockaddr*>(&from);
        const ssize_t got = ::recvfrom(socket, bytes.data(), bytes.size(), 0, address, &size);
        if (got < 0) return std::nullopt;
        const std::string_view packet(bytes.data(), static_cast<std::size_t>(got));
        const auto syn = UtpSyn::parse(packet);
        if (!syn) continue;
        const auto now =
            std::chrono::duration_cast<std::chrono::microseconds>(Clock::now().time_since_epoch());
        std::string reset = utp_reset(*syn, now);
        if (appendix_) reset += appendix_(packet.substr(kHeader), to_endpoint(from).address);
        ::sendto(socket, reset.data(), reset.size(), 0, address, size);
        if (syn->old_libutp) return to_endpoint(from);
    }
}

}  // namespace shoal::client
