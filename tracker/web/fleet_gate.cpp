#include "tracker/web/fleet_gate.hpp"

#include <utility>

#include "common/fleet/tracker_certificate.hpp"
#include "tracker/access/access_control.hpp"
#include "tracker/web/api.hpp"
#include "tracker/web/json_answer.hpp"

namespace shoal::tracker {

FleetGate::FleetGate(fleet::WatchedFleet& fleet, AccessControl& access, const Api& api,
                     std::filesystem::path token_file)
    : fleet_(fleet), access_(access), api_(api), own_token_(std::move(token_file)) {}

void FleetGate::refresh(bool force) {
    const Lock lock(mutex_);
    fleet_.refresh(force);
    auto current = fleet_.current();
    const bool has_new_token = !current && own_token_.refresh();
    if (current == applied_ && !has_new_token) return;
    access_.set_own_token(own_token_.token());
    applied_ = std::move(current);
    identity_.reset();
    access_.set_fleet(applied_);
    for (const auto& stream : streams_) stream->disconnect_all();
}

std::shared_ptr<const std::string> FleetGate::tls_identity() {
    refresh();
    const Lock lock(mutex_);
    if (!identity_ && applied_ && !applied_->file().secrets.empty())
        identity_ = std::make_shared<const std::string>(fleet::tracker_identity(applied_->file()));
    return identity_;
}

bool FleetGate::admits(const http::Request& request, http::Response& response) {
    refresh();  // A script may use the fleet file as soon as it has copied it.
    const bool closed = access_.is_closed();
    const Role role = api_.role_of(request);
    if (role >= (reads(request) ? Role::kRead : Role::kReport)) return true;
    if (!closed && api_.admits(request)) return true;
    if ((request.path == "/healthz" || request.path == "/livez") && reads(request)) {
        response.body = "ok\n";
        return false;
    }
    response.headers.emplace_back("WWW-Authenticate", closed ? R"(Basic realm="the read token as password")"
                                                             : R"(Basic realm="a token as password")");
    answer_error(
        response, 401,
        role != Role::kNone ? "a read token or a password cannot change anything"
        : closed
            ? "this tracker belongs to a closed fleet, and requires its current fleet file or a token"
            : "this needs a token of the tracker; if it was given none, its log names the file of its own");
    return false;
}

void FleetGate::track_stream(const http::Response& response) {
    if (!response.events) return;
    const Lock lock(mutex_);
    if (streams_.insert(response.events).second)
        std::erase_if(streams_, [](const auto& stream) { return stream.use_count() == 1; });
}

}  // namespace shoal::tracker
