#include "client/session/interop/transmission_nudge.hpp"

#include <cstdint>
#include <libtorrent/bdecode.hpp>
#include <string>
#include <utility>

#include "client/session/wire/client_id.hpp"
#include "client/session/wire/connection.hpp"
#include "client/session/wire/wire.hpp"

namespace shoal::client {
namespace lt = libtorrent;

namespace {

/// A second apart. One alone may come in the same read as what it is to be behind.
constexpr int kKeepAlives = 5;
/// A second. It answers one each time it looks whether there is something to send.
constexpr int kQuestions = 3;
/// Its interest comes within ten seconds of the handshake.
constexpr int kSecondsUntilRequest = 15;
/// By then it asks for as much as it takes.
constexpr int kSecondsOfGrowth = 5;
/// BEP 9.
constexpr std::int64_t kMetadataPiece = 16 << 10;

/// "ut_metadata" of BEP 9: a request.
std::string question(std::uint8_t id, std::int64_t piece) {
    const std::string body = "d8:msg_typei0e5:piecei" + std::to_string(piece) + "ee";
    constexpr char kExtended = 20;
    return std::string{0, 0, 0, static_cast<char>(body.size() + 2), kExtended, static_cast<char>(id)} + body;
}

class Transmission : public lt::peer_plugin {
  public:
    explicit Transmission(lt::peer_connection_handle connection)
        : connection_(std::move(connection)), keep_alives_(connection_.is_outgoing() ? 0 : kKeepAlives) {}

    /// libtorrent has read the peer id by then, and lets go of a plugin that says no.
    bool on_handshake(lt::span<const char>) override { return is_client(connection_, "TR"); }

    bool on_extension_handshake(const lt::bdecode_node& handshake) override {
        if (handshake.dict_find_dict("m")) metadata_ = message_id(handshake, "ut_metadata");
        none_ = handshake.dict_find_int_value("metadata_size") / kMetadataPiece + 1;
        ask();
        return true;
    }

    bool on_request(const lt::peer_request&) override {
        if (!std::exchange(requested_, true)) seconds_ = kSecondsOfGrowth;
        return false;
    }

    void tick() override {
        if (keep_alives_ > 0) {
            --keep_alives_;
            send(connection_, wire::keep_alive());
        }
        if (seconds_ > 0) {
            --seconds_;
            ask();
        }
    }

  private:
    void ask() {
        if (metadata_ == 0) return;
        for (int questions = 0; questions < kQuestions; ++questions)
            send(connection_, question(metadata_, none_));
    }

    lt::peer_connection_handle connection_;
    int keep_alives_;                     ///< still to be sent
    int seconds_ = kSecondsUntilRequest;  ///< in which it is asked
    bool requested_ = false;
    std::uint8_t metadata_ = 0;  ///< what it calls the message; 0: it answers none
    std::int64_t none_ = 0;      ///< the index of a piece that its metadata does not have
};

}  // namespace

std::shared_ptr<lt::peer_plugin> TransmissionNudge::new_connection(
    const lt::peer_connection_handle& connection) {
    if (connection.type() != lt::connection_type::bittorrent) return nullptr;
    return std::make_shared<Transmission>(connection);
}

}  // namespace shoal::client
