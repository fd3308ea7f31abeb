#include "client/session/internals/pending_handshakes.hpp"

#include <boost/asio/post.hpp>
#include <libtorrent/aux_/session_impl.hpp>
#include <libtorrent/session_handle.hpp>

#include "client/session/internals/native_types.hpp"

namespace shoal::client::internals {
namespace {

class PendingHandshakes : public lt::plugin {
  public:
    void added(const lt::session_handle& session) override { session_ = session.native_handle().get(); }

    /// Hides the sockets for the rest of the session's abort(). Their handlers then free them as usual.
    void abort() override {
        hidden_.sockets.swap(session_->m_incoming_sockets);
        boost::asio::post(session_->get_context(),
                          [this] { hidden_.sockets.swap(session_->m_incoming_sockets); });
        lt::error_code ignored;
        for (const auto& socket : hidden_.sockets)
            if (auto* const stream = stream_of<lt_private::ssl_stream<lt::tcp::socket>>(socket.get()))
                stream->next_layer().shutdown(lt::tcp::socket::shutdown_both, ignored);
    }

  private:
    /// The set is empty in the end. It is never destroyed, because libtorrent does not export its elements'
    /// destructor.
    union Hidden {
        Hidden() { std::construct_at(&sockets); }
        ~Hidden() {}  // NOLINT(modernize-use-equals-default)
        decltype(lt::aux::session_impl::m_incoming_sockets) sockets;
    };

    lt::aux::session_impl* session_ = nullptr;  ///< owns this plugin
    Hidden hidden_;
};

}  // namespace

std::shared_ptr<lt::plugin> keep_pending_handshakes() {
    return std::make_shared<PendingHandshakes>();
}

}  // namespace shoal::client::internals
