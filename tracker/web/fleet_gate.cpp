#include "tracker/web/fleet_gate.hpp"

#include <utility>

#include "tracker/access/access_control.hpp"
#include "tracker/web/api.hpp"
#include "tracker/web/json_answer.hpp"

namespace shoal::tracker {

FleetGate::FleetGate(fleet::WatchedFleet& fleet, AccessControl& access, const Api& api)
    : fleet_(fleet), access_(access), api_(api) {
    refresh();
}

void FleetGate::refresh(bool force) {
    const Lock lock(mutex_);
    fleet_.refresh(force);
    auto current = fleet_.current();
    if (current == applied_) return;
    applied_ = std::move(current);
    access_.set_fleet(applied_);
    for (const auto& stream : streams_) stream->disconnect_all();
}

bool FleetGate::admits(const http::Request& request, http::Response& response) {
    refresh();  // A script may use the fleet file as soon as it has copied it.
    if (!access_.is_closed()) return true;
    const Role role = api_.role_of(request);
    if (role >= (reads(request) ? Role::kRead : Role::kReport)) return true;
    if (request.path == "/healthz" && reads(request)) {
        response.body = "ok\n";
        return false;
    }
    response.headers.emplace_back("WWW-Authenticate", R"(Basic realm="the read token as password")");
    answer_error(
        response, 401,
        role == Role::kNone
            ? "this tracker belongs to a closed fleet, and requires its current fleet file or a token"
            : "a read token or a password cannot change anything");
    return false;
}

void FleetGate::track_stream(const http::Response& response) {
    if (!response.events) return;
    const Lock lock(mutex_);
    if (streams_.insert(response.events).second)
        std::erase_if(streams_, [](const auto& stream) { return stream.use_count() == 1; });
}

}  // namespace shoal::tracker
