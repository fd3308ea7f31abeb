#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "client/policy/ration.hpp"
#include "client/policy/suppliers.hpp"
#include "client/policy/zones/zone_member.hpp"
#include "client/session/discovery/lsd_message.hpp"
#include "client/session/paths/card_list.hpp"
#include "client/session/wire/wire.hpp"
#include "tests/fuzz/reader.hpp"

namespace shoal::fuzz {
namespace {

using namespace std::chrono_literals;
using policy::PeerId;
using policy::PieceIndex;
using policy::Ration;

bool read_origins(std::string_view body) {
    const auto origins = client::wire::parse_origins(body);
    if (origins)
        require(client::wire::origins(client::wire::kOriginsId, *origins).ends_with(body),
                "other origins than were sent");
    return origins.has_value();
}

bool read_card_list(std::string_view bytes) {
    const std::vector<client::PeerCard> cards = client::decode_cards(bytes);
    if (cards.empty()) return false;
    const IpAddress current = cards.front().address;
    for (const IpAddress& faster :
         client::faster_addresses(current, 1000, cards, [](const auto&) { return 25'000; }))
        require(is_public(current) || !is_public(faster), "a public address replaces a private one");
    return true;
}

bool read_local_announce(std::string_view packet) {
    const auto message = client::parse_lsd(packet);
    if (!message) return false;
    require(message->port != 0 && !message->info_hashes.empty(), "an announce without a port or a torrent");
    const std::string encoded = client::encode_lsd(*message, false);
    require(encoded.size() > client::LsdMessage::kMaxBytes || client::parse_lsd(encoded) == message,
            "another announce after encoding it again");
    return true;
}

std::vector<std::string> local_announces() {
    return {client::encode_lsd({6881, {{1}}, "1f"}, false), client::encode_lsd({1, {{2}, {3}}, ""}, true)};
}

constexpr std::uint32_t kBlock = 16384;

/// A rationing origin and peers that say whatever the bytes make them say: three an event, of which one picks
/// the event, one the peer, and one the piece. What it promises holds for whatever they say.
class Origin {
  public:
    explicit Origin(std::uint32_t pieces) : layout_{pieces, 2 * kBlock, kBlock}, ration_(layout_, 1, 7) {}

    void take(int event, PeerId peer, PieceIndex piece) {
        const bool here = peers_.contains(peer);
        switch (event) {
            case 0:
            case 1:
                if (!joined_.insert(peer).second) return;  // never used again for another connection
                peers_.insert(peer);
                if (event == 1) standard_.insert(peer);
                ration_.peer_joined(peer, event == 0 ? Ration::Kind::kShoal : Ration::Kind::kStandard,
                                    peer % 3, now_);
                break;
            case 2:
                ration_.peer_left(peer, now_);
                peers_.erase(peer);
                break;
            case 3:
                ration_.peer_has(peer, piece, now_);
                break;
            case 4:
                ration_.peer_has_all(peer, now_);
                break;
            case 5:
                ration_.peer_lost(peer, piece, now_);
                break;
            case 6:  // libtorrent sends only what there is
                if (piece < layout_.pieces && here &&
                    ration_.request(peer, piece, now_) == Ration::Answer::kYes)
                    ration_.sent(peer, piece, kBlock, now_);
                break;
            case 7:
                static_cast<void>(ration_.request(peer, piece, now_));
                break;
            case 8:
                ration_.origins_reported(peer, {1, piece, peer}, now_);
                break;
            default:
                now_ += std::chrono::milliseconds(100) * piece;
                ration_.tick(now_);
        }
        look();
    }

    /// Everybody else leaves, and one comes that does as it should: it gets everything.
    void serve_one() {
        for (const PeerId peer : std::vector(peers_.begin(), peers_.end())) take(2, peer, 0);
        constexpr PeerId kHonest = 1000;
        take(0, kHonest, 0);
        for (int second = 0; second < 600 && !shown_all_; ++second) {
            for (const PieceIndex piece : std::exchange(offers_, {})) {
                require(ration_.request(kHonest, piece, now_) == Ration::Answer::kYes,
                        "a piece that was offered is refused");
                ration_.sent(kHonest, piece, layout_.size_of(piece), now_);
                take(3, kHonest, piece);
            }
            take(9, kHonest, 10);
        }
        require(shown_all_, "an origin that keeps pieces from the only peer");
    }

  private:
    void look() {
        for (const Ration::Action& action : ration_.take_actions()) {
            using What = Ration::Action::What;
            require(peers_.contains(action.peer), "a message to a peer that left");
            const bool turn = action.what == What::kChoke || action.what == What::kUnchoke;
            require(turn == standard_.contains(action.peer), "a message that the peer does not know");
            require(action.piece < layout_.pieces, "a piece that there is not");
            if (action.what == What::kOffer) offers_.push_back(action.piece);
            if (action.what == What::kRelease) shown_all_ = true;
            if (action.what == What::kWithdraw) std::erase(offers_, action.piece);
        }
        const Ration::Status status = ration_.status();
        require(status.safe <= layout_.pieces, "more pieces are safe than there are");
        require(status.handed_out <= 3 * std::max(status.window, 1U) + peers_.size(),
                "counts that fell below zero");
        if (peers_.empty()) {
            require(status.handed_out == 0, "pieces are handed out to nobody");
            shown_all_ = false;
            offers_.clear();
        }
    }

    policy::Layout layout_;
    Ration ration_;
    policy::TimePoint now_{1h};
    std::set<PeerId> joined_;
    std::set<PeerId> peers_;
    std::set<PeerId> standard_;
    std::vector<PieceIndex> offers_;
    bool shown_all_ = false;
};

template <typename Host>
void play_events(std::string_view bytes, Host& host) {
    constexpr std::size_t kEvent = 3;
    constexpr int kEvents = 10;
    constexpr PeerId kPeers = 16;
    const auto byte = [&](std::size_t at) { return static_cast<unsigned char>(bytes[at]); };
    for (std::size_t at = 0; at + kEvent <= bytes.size(); at += kEvent)
        host.take(byte(at) % kEvents, byte(at + 1) % kPeers, byte(at + 2));
}

bool talk_to_origin(std::string_view bytes) {
    if (bytes.empty()) return false;
    Origin origin(1 + static_cast<unsigned char>(bytes[0]) % 64);
    play_events(bytes.substr(1), origin);
    origin.serve_one();
    return true;
}

/// A host in a zone, and neighbours that say whatever the bytes make them say, as above. Those with odd
/// numbers are in other zones.
class ZoneHost {
  public:
    ZoneHost() {
        suppliers_.begin({kPieces, kBlock, kBlock});
        zone_.begin(kPieces, 1);
        zone_.settle();
    }

    void take(int event, PeerId number, PieceIndex piece) {
        const PeerId peer = number + 1;
        if (pieces_.try_emplace(peer).second) join(peer);
        switch (event) {
            case 0:
                suppliers_.left(peer);
                pieces_.erase(peer);
                zone_.left(peer, now_);
                break;
            case 1:
                pieces_[peer].insert(piece);
                suppliers_.announced(peer, piece);
                zone_.announced(peer, piece, now_);
                break;
            case 2:
                if (suppliers_.offered(peer)) suppliers_.asked(peer, piece);
                break;
            case 3:
                suppliers_.revoked(peer);
                break;
            case 4:
                suppliers_.refused(peer, piece);
                break;
            case 5:
                suppliers_.received(peer, piece, 0);
                zone_.received_block(peer, now_);
                break;
            case 6:
                suppliers_.verified(piece);
                suppliers_.compare_with(4 * peer);
                own_.insert(piece);
                zone_.verified(piece, now_);
                break;
            case 7:
                suppliers_.failed(piece);
                break;
            case 8:
                suppliers_.bar(peer, zone_.mode() != policy::ZoneMode::kOpen);
                zone_.receive(peer, message_of(piece), now_);
                break;
            default:
                suppliers_.tick();
                now_ += std::chrono::seconds(1);
                for (const PeerId stalled : zone_.tick(now_, false))
                    require(pieces_.contains(stalled), "a peer that left is disconnected");
        }
        require(suppliers_.serving().size() <= policy::kEqualSlots + 1, "too many suppliers");
        for (const auto& answer : suppliers_.take_answers())
            require(pieces_.contains(answer.peer), "a message to a peer that left");
        for (const auto& [to, message] : zone_.decide(now_))
            if (message.kind == policy::ZoneMessage::Kind::kShowPiece)
                require(to % 2 == 1 && has_(to, message.piece) && !own_.contains(message.piece),
                        "an import of no use");
    }

  private:
    static constexpr std::uint32_t kPieces = 48;

    /// Any of the kinds between local peers, with few pieces and hosts so that the messages meet.
    static policy::ZoneMessage message_of(std::uint32_t number) {
        return {static_cast<policy::ZoneMessage::Kind>(number % 9),
                number / 9,
                number,
                {number / 18, number % 2 == 0, number / 9 % 4, number, false}};
    }

    void join(PeerId peer) {
        suppliers_.joined(peer, true);
        if (peer % 2 == 0)
            zone_.local_joined(peer, peer);
        else
            zone_.remote_joined(peer, peer + 1);
    }

    std::map<PeerId, std::set<PieceIndex>> pieces_;
    std::set<PieceIndex> own_;
    std::function<bool(PeerId, PieceIndex)> has_ = [this](PeerId peer, PieceIndex piece) {
        return (peer == policy::kThisHost ? own_ : pieces_.at(peer)).contains(piece);
    };
    policy::Suppliers suppliers_{has_};
    policy::ZoneMember zone_{1, has_};
    policy::TimePoint now_;
};

bool talk_to_host(std::string_view bytes) {
    if (const auto message = client::wire::parse_zone(bytes))
        require(client::wire::parse_zone(client::wire::zone(client::wire::kZoneId, *message).substr(6)) ==
                    message,
                "another message than was sent");
    ZoneHost host;
    play_events(bytes, host);
    return !bytes.empty();
}

}  // namespace

std::vector<Reader> peer_readers() {
    return {{"origins", read_origins, [] { return std::vector<std::string>{std::string(32, 'o')}; }},
            {"cards", read_card_list,
             [] {
                 using namespace std::string_literals;
                 return std::vector<std::string>{"\4\12\1\0\1\0\0\3\350\4\12\2\0\1\0\0\141\250"s};
             }},
            {"local_announce", read_local_announce, local_announces},
            {"slots", talk_to_host,
             [] { return std::vector<std::string>{"\1\2\3\1\4\4\1\1\5\2\2\3\5\2\3\6\2\3\x09\1\1"}; }},
            {"ration", talk_to_origin, [] {
                 using namespace std::string_literals;
                 return std::vector<std::string>{
                     "\x04\0\1\0\1\2\0\6\1\0\6\1\0\3\1\0\x09\1\x14\7\2\1\6\2\1\5\1\0\2\1\0"s,
                     "\x20\0\1\0\0\2\0\4\1\0\x08\2\3\x09\0\xff\2\2\0"s};
             }}};
}

}  // namespace shoal::fuzz
