#include "client/remote/mirror_calls.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <string_view>

namespace shoal::daemon {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MirrorUpstream, name, url)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(BlobView, digest, size, source, complete, readers, last_used)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(MirrorView, address, upstreams, limit, size, blobs)
}  // namespace shoal::daemon

namespace shoal::remote {
namespace {

bool abbreviates_digest(std::string_view selector, std::string_view digest) {
    constexpr std::size_t kFewestDigits = 4;
    const std::string_view algorithm = digest.substr(0, digest.find(':') + 1);
    if (selector.starts_with(algorithm)) selector.remove_prefix(algorithm.size());
    return selector.size() >= kFewestDigits && digest.substr(algorithm.size()).starts_with(selector);
}

bool selects_blob(const std::string& selector, const MirrorBlob& blob) {
    return abbreviates_digest(selector, blob.digest) ||
           (blob.source + "/").starts_with(selector.ends_with('/') ? selector : selector + "/");
}

std::set<std::string> selected_digests(const std::vector<MirrorBlob>& blobs, const std::string& selector) {
    std::set<std::string> digests;
    bool by_digest = false;
    for (const MirrorBlob& blob : blobs) {
        by_digest = by_digest || abbreviates_digest(selector, blob.digest);
        if (selects_blob(selector, blob)) digests.insert(blob.digest);
    }
    if (by_digest && digests.size() > 1)
        throw Error(ExitCode::kUsage, selector, "matches several blobs",
                    "give more digits of the digest, or end a source with '/'");
    return digests;
}

}  // namespace

MirrorState mirror_state(Rpc& daemon, const std::vector<std::string>& selectors) {
    auto state = daemon.call("mirror-get", nlohmann::json::object()).get<MirrorState>();
    if (!selectors.empty()) {
        std::erase_if(state.blobs, [&](const MirrorBlob& blob) {
            return std::ranges::none_of(selectors,
                                        [&](const std::string& one) { return selects_blob(one, blob); });
        });
        state.size = 0;
        for (const MirrorBlob& blob : state.blobs) state.size += blob.size;
    }
    std::stable_sort(state.blobs.begin(), state.blobs.end(),
                     [](const MirrorBlob& a, const MirrorBlob& b) { return a.last_used > b.last_used; });
    return state;
}

nlohmann::json mirror_json(const MirrorState& state) {
    return state;
}

std::string mirror_url(const std::string& address) {
    const bool any = address.starts_with("0.0.0.0:") || address.starts_with("[::]:");
    if (!any) return "http://" + address;
    return (address.starts_with('[') ? "http://[::1]" : "http://127.0.0.1") +
           address.substr(address.rfind(':'));
}

MirrorRemoval remove_blobs(Rpc& daemon, const std::vector<std::string>& selectors) {
    const std::vector<MirrorBlob> blobs = mirror_state(daemon).blobs;
    MirrorRemoval removal;
    std::set<std::string> digests;
    if (selectors.empty())
        for (const MirrorBlob& blob : blobs) digests.insert(blob.digest);
    for (const std::string& selector : selectors) {
        std::set<std::string> selected = selected_digests(blobs, selector);
        if (selected.empty()) removal.unmatched.push_back(selector);
        digests.merge(selected);
    }
    if (digests.empty()) return removal;
    const nlohmann::json answer = daemon.call("mirror-remove", {{"digests", digests}});
    answer.at("removed").get_to(removal.removed);
    answer.at("busy").get_to(removal.busy);
    return removal;
}

}  // namespace shoal::remote
