#include <sys/socket.h>

#include <array>
#include <boost/algorithm/string/join.hpp>
#include <boost/algorithm/string/split.hpp>
#include <boost/endian/buffers.hpp>
#include <fstream>
#include <libtorrent/bencode.hpp>
#include <libtorrent/create_torrent.hpp>
#include <libtorrent/hasher.hpp>
#include <libtorrent/torrent_info.hpp>
#include <variant>

#include "client/swarm/swarm.hpp"
#include "common/net/socket_address.hpp"
#include "common/posix/file_descriptor.hpp"
#include "tests/fuzz/bencode_change.hpp"
#include "tests/fuzz/reader.hpp"
#include "tests/support/temporary_folder.hpp"

/// Two peers say what the bytes make them say to a session with all its plugins. So the handlers of extension
/// handshakes and messages (BEP 10) run as they do in the client, among the other messages of BEP 3 and 6.
///
/// The bytes are parts between kSeparator. The first part chooses the torrent's role and the peers' client.
/// Each other part is a byte of Flags and a message without its length.
namespace shoal::fuzz {
namespace {

namespace lt = libtorrent;
using namespace std::chrono_literals;
using namespace std::string_literals;

constexpr char kSeparator = '\xfe';
enum Flags : char { kOfSecondPeer = 1, kWithBlock = 2 };
constexpr int kPieceBytes = 16384;
constexpr int kPieces = 16;  // of one block each, all zeros
constexpr std::chrono::seconds kPatience = 120s;

std::vector<std::string> parts_of(std::string_view bytes) {
    std::vector<std::string> parts;
    return boost::split(parts, bytes, [](char byte) { return byte == kSeparator; });
}

std::string joined(const std::vector<std::string>& parts) {
    return boost::join(parts, std::string(1, kSeparator));
}

std::string make_manifest() {
    lt::file_storage files;
    files.add_file("content", std::int64_t{kPieces} * kPieceBytes);
    lt::create_torrent create(files, kPieceBytes, lt::create_torrent::v1_only);
    const std::string zeros(kPieceBytes, '\0');
    for (const lt::piece_index_t piece : files.piece_range())
        create.set_hash(piece, lt::hasher(zeros).final());
    std::string bytes;
    lt::bencode(std::back_inserter(bytes), create.generate());
    return bytes;
}

class Peer {
  public:
    /// From another address than the peers before it: the session may have banned these.
    explicit Peer(const Endpoint& host) : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
        static std::uint16_t count = 0;
        ++count;
        const SocketAddress from({IpAddress::v4({127, 9, std::uint8_t(count >> 8), std::uint8_t(count)}), 0});
        const SocketAddress to(host);
        const timeval patience{kPatience.count(), 0};
        ::setsockopt(socket_.get(), SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
        require(::bind(socket_.get(), from.get(), from.size()) == 0 &&
                    ::connect(socket_.get(), to.get(), to.size()) == 0,
                "the session takes no connection");
    }

    /// Offers the extension protocol and the fast extension.
    void shake_hands(const lt::sha1_hash& hash, const std::string& id) const {
        send("\23BitTorrent protocol\0\0\0\0\0\x10\0\4"s + hash.to_string() + id);
        char first = 0;
        require(::recv(socket_.get(), &first, 1, 0) == 1, "the session does not answer a handshake");
    }
    void say(std::string_view part) const {
        std::string message(part.substr(1));
        if ((part[0] & kWithBlock) != 0) message.append(kPieceBytes, '\0');
        const boost::endian::big_uint32_buf_t length(static_cast<std::uint32_t>(message.size()));
        send(std::string(length.data(), length.data() + sizeof length) + message);
    }
    /// Returns when the session has hung up too. By then it has read all that it cared for.
    void hang_up() const {
        ::shutdown(socket_.get(), SHUT_WR);
        std::array<char, kPieceBytes> answer;
        ssize_t got = 1;
        while (got > 0 || (got < 0 && errno == EINTR))
            got = ::recv(socket_.get(), answer.data(), answer.size(), 0);
        require(got == 0 || errno != EAGAIN, "the session keeps a connection that its peer has closed");
    }

  private:
    /// It fails where the session has hung up, which is its right.
    void send(const std::string& bytes) const {
        ::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    }

    FileDescriptor socket_;
};

/// One session for all inputs, and a new torrent for each.
class Host {
  public:
    Host() {
        std::filesystem::create_directory(folder_ / "origin");
        std::ofstream(folder_ / "origin/content", std::ios::binary)
            << std::string(kPieces * kPieceBytes, '\0');
        address_ = wait_for<client::Listening>().endpoint;
    }

    void listen_to(const std::vector<std::string>& parts) {
        constexpr std::array kClients{"-SH1000-", "-TR3000-", "-qB4520-", "-SH1000-"};
        const auto choice = static_cast<unsigned char>(parts[0][0]);
        const bool origin = choice % 2 == 0;
        client::TorrentSpec spec;
        spec.manifest = manifest_;
        spec.folder = folder_ / (origin ? "origin" : "leecher");
        spec.have.assign(kPieces, origin);
        const client::TorrentId torrent = swarm_->add(spec);
        wait_for<client::ContentChecked>();
        const std::string client = kClients.at(choice / 2 % kClients.size());
        const std::array peers{Peer(address_), Peer(address_)};
        peers[0].shake_hands(hash_, client + "first.......");
        peers[1].shake_hands(hash_, client + "second......");
        for (auto part = parts.begin() + 1; part != parts.end(); ++part)
            if (!part->empty()) peers.at(part->front() & kOfSecondPeer).say(*part);
        for (const Peer& peer : peers) peer.hang_up();
        swarm_->request_resume_data(torrent);
        wait_for<client::ResumeDataReady>();
        swarm_->remove(torrent);
    }

  private:
    static client::SessionProfile profile() {
        client::SessionProfile profile;
        profile.listen = {{IpAddress::v4({127, 0, 0, 1}), 0}};
        // Without gossip it dials nobody whom the bytes name.
        profile.dht = profile.lsd = profile.pex = false;
        profile.zone = "r1";
        return profile;
    }

    template <typename Wanted>
    Wanted wait_for() {
        std::optional<Wanted> wanted;
        for (const auto end = std::chrono::steady_clock::now() + kPatience; !wanted;) {
            require(std::chrono::steady_clock::now() < end, "the session does not answer its owner");
            for (const client::Event& event : swarm_->wait(1s)) {
                if (const auto* const failed = std::get_if<client::TorrentFailed>(&event))
                    require(false, "a peer has stopped the torrent: " + failed->why);
                if (const auto* const one = std::get_if<Wanted>(&event)) wanted = *one;
            }
        }
        return *wanted;
    }

    const shoal::test::TemporaryFolder folder_;
    const std::string manifest_ = make_manifest();
    const lt::sha1_hash hash_ = lt::torrent_info(manifest_, lt::from_span).info_hashes().v1;
    const std::unique_ptr<client::Swarm> swarm_ = client::open_swarm(profile());
    Endpoint address_;
};

bool talk_to_session(std::string_view bytes) {
    const std::vector<std::string> parts = parts_of(bytes);
    if (parts.size() < 2 || parts[0].empty()) return false;
    static Host host;
    host.listen_to(parts);
    return true;
}

/// Changes an extension handshake, or puts a message of `other` among the others.
std::string change_talk(const std::string& bytes, const std::string& other, std::mt19937& random) {
    constexpr std::size_t kHead = 3;  // flags, "extended", "handshake"
    std::vector<std::string> parts = parts_of(bytes);
    const std::vector<std::string> others = parts_of(other);
    if (parts.empty() || others.empty()) return bytes;
    const auto part = parts.begin() + static_cast<std::ptrdiff_t>(random() % parts.size());
    if (part->size() > kHead && part->substr(1, 2) == "\x14\0"s)
        *part = part->substr(0, kHead) + change_bencode(part->substr(kHead), part->substr(kHead), random);
    else
        parts.insert(part + 1, others[random() % others.size()]);
    return joined(parts);
}

std::vector<std::string> talks() {
    const auto handshake = [](char flags, const std::string& shoal) {
        return flags + "\x14\0d1:md11:lt_donthavei7e10:shoal_itemi29e13:shoal_originsi27e"s +
               "11:shoal_slotsi30e10:shoal_zonei31e11:ut_metadatai2ee13:metadata_sizei400e1:pi6881e4:"
               "reqqi500e" +
               shoal + "e";
    };
    const std::string mate = handshake(0, "5:shoalde10:shoal_zone2:r115:shoal_zone_hosti5e");
    const std::string outsider = handshake(kOfSecondPeer, "5:shoalde10:shoal_zone2:r2");
    const std::string origin = handshake(kOfSecondPeer, "5:shoald6:rationi9ee");
    const std::string request = "\0\6\0\0\0\1\0\0\0\0\0\0\x40\0"s;
    const std::string piece = "\2\7\0\0\0\1\0\0\0\0"s;
    const std::string have = "\0\4\0\0\0\1"s;
    std::vector<std::string> talks;
    for (const char* const role : {"0", "1", "3"}) {
        talks.push_back(joined(
            {role, mate, outsider, "\0\x0f"s, "\1\x0f", "\0\2"s, "\0\x14\x1e\0"s, "\0\x14\x1e\1"s,
             "\0\x14\x1e\2"s, "\0\x14\x1b"s + "12345678", "\1\x14\x1f\x09\0\0\0\1\0\0\0\0"s,
             "\1\x14\x1f\x0c\0\0\0\0\0\0\0\2"s, "\0\x14\x1f\0\0\0\0\1\0\0\0\1\0\0\0\0\0\0\0\5\0"s,
             "\0\x14\x1f\1\0\0\0\1\0\0\0\0"s, request, have, "\0\x14\x1d"s + "item", "\0\x14\7\0\0\0\1"s}));
        talks.push_back(joined({role, handshake(0, ""), origin, "\0\5\x40\0"s, "\1\x0f", "\1\4\0\0\0\2"s,
                                "\1\x14\x1e\0"s, "\1\x11\0\0\0\2"s, "\0\1"s, piece, "\0\0"s,
                                "\1\x10\0\0\0\2\0\0\0\0\0\0\x40\0"s, "\1\x0e"}));
    }
    return talks;
}

}  // namespace

std::vector<Reader> session_readers() {
    return {{"wire", talk_to_session, talks, change_talk}};
}

}  // namespace shoal::fuzz
