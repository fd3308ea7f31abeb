#include "client/doctor/mirror_checks.hpp"

#include "client/remote/mirror_calls.hpp"
#include "common/fetch/http_request.hpp"
#include "common/posix/parallel_for.hpp"
#include "common/text/percent_encoding.hpp"

namespace shoal::doctor {
namespace {

Check check_upstream(const std::string& mirror, const remote::MirrorUpstream& upstream) {
    const std::string name = "upstream " + upstream.name;
    fetch::HttpRequest request;
    request.url = mirror + "/v2/_check?ns=" + percent_encoded(upstream.name);
    request.route = fetch::Route::kDirect;
    request.timeout = std::chrono::seconds(15);  // the mirror needs 10 s to give up a connection
    std::string why;
    try {
        const fetch::HttpHead head = fetch::send(request, {});
        if (head.status == 200) return {name, Check::State::kOk, upstream.url + " answers the mirror", ""};
        why = head.fields.contains("x-error-message") ? head.field("x-error-message") : head.reason;
    } catch (const fetch::TransferError& failure) {
        why = failure.detail;
    }
    return {name, Check::State::kFail, why,
            "clients bypass the mirror; check the URL, and the daemon's proxy and SSL_CERT_FILE"};
}

}  // namespace

std::vector<Check> check_mirror(const remote::RpcTargets& targets) {
    remote::MirrorState mirror;
    try {
        const remote::RpcAddress address = daemons_of(targets).front();
        if (!is_on_this_host(address)) return {};
        remote::RpcClient daemon(address);
        mirror = mirror_state(daemon);
    } catch (const std::exception&) {
        return {};  // most hosts have no daemon, or one without a mirror
    }
    std::erase_if(mirror.upstreams,
                  [](const remote::MirrorUpstream& upstream) { return upstream.name == "*"; });
    std::vector<Check> checks(mirror.upstreams.size());
    parallel_for(checks.size(), remote::kAtOnce, [&](std::size_t i, std::size_t) {
        checks[i] = check_upstream(remote::mirror_url(mirror.address), mirror.upstreams[i]);
    });
    return checks;
}

}  // namespace shoal::doctor
