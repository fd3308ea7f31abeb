#include <nlohmann/json.hpp>

#include "client/daemon/rpc/arguments.hpp"
#include "client/daemon/rpc/methods.hpp"
#include "common/base/error.hpp"

namespace shoal::daemon {
namespace {

using nlohmann::json;

json mirror_get(MirrorControl& mirror, const json& arguments) {
    MirrorView view = mirror.view();
    if (!flag_argument(arguments, "blobs").value_or(true)) view.blobs.clear();
    json result{{"address", view.address},    {"limit", view.limit},
                {"size", view.size},          {"last_containerd_pull", view.last_containerd_pull},
                {"upstreams", json::array()}, {"blobs", json::array()}};
    for (const MirrorUpstream& upstream : view.upstreams)
        result["upstreams"].push_back({{"name", upstream.name}, {"url", upstream.url}});
    for (const BlobView& blob : view.blobs)
        result["blobs"].push_back({{"digest", blob.digest},
                                   {"size", blob.size},
                                   {"source", blob.source},
                                   {"complete", blob.complete},
                                   {"readers", blob.readers},
                                   {"last_used", blob.last_used}});
    return result;
}

json mirror_remove(MirrorControl& mirror, const json& arguments) {
    const auto digests = texts_argument(arguments, "digests");
    if (!digests) throw Error(ExitCode::kUsage, "digests", "this argument is required");
    json result{{"removed", json::array()}, {"busy", json::array()}};
    for (const std::string& digest : *digests)
        if (const BlobRemoval removal = mirror.remove(digest); removal != BlobRemoval::kUnknown)
            result[removal == BlobRemoval::kBusy ? "busy" : "removed"].push_back(digest);
    return result;
}

json mirror_preheat(MirrorControl& mirror, const json& arguments) {
    const auto required = [&](const char* name) {
        std::string value = text_argument(arguments, name).value_or("");
        if (value.empty()) throw Error(ExitCode::kUsage, name, "this argument is required");
        return value;
    };
    const PreheatRequest request{required("reference"), required("upstream"),
                                 texts_argument(arguments, "platforms").value_or(std::vector<std::string>()),
                                 text_argument(arguments, "credentials").value_or("")};
    if (request.credentials.find_first_of("\r\n") != std::string::npos)
        throw Error(ExitCode::kUsage, "credentials", "must be one line");
    const PreheatProgress progress = mirror.preheat(required("id"), request);
    return {{"done", progress.done}, {"error", progress.error}, {"blobs", progress.blobs}};
}

}  // namespace

MirrorMethod find_mirror_method(const std::string& name) {
    if (name == "mirror-get") return mirror_get;
    if (name == "mirror-preheat") return mirror_preheat;
    return name == "mirror-remove" ? mirror_remove : nullptr;
}

}  // namespace shoal::daemon
