#include <algorithm>
#include <nlohmann/json.hpp>

#include "client/mirror/web/routes.hpp"
#include "common/base/digest.hpp"
#include "common/text/parse_json.hpp"
#include "common/text/percent_encoding.hpp"

namespace shoal::mirror {
namespace {

bool has_digest(std::string_view bytes, const std::string& digest) {
    if (!is_digest(digest)) return false;
    sources::FileDigester digester(kind_of(digest), bytes.size());
    digester.add(bytes);
    return digest.ends_with(':' + digester.finish());
}

/// Whether a stored answer is this manifest. A wrong type could make a client read it as another kind.
bool is_manifest(const std::optional<fetch::HttpAnswer>& answer, const std::string& digest) {
    if (!answer || answer->head.status != 200 || !has_digest(answer->body, digest)) return false;
    const nlohmann::json document = try_parse_json(answer->body);
    return !document.contains("mediaType") || !document["mediaType"].is_string() ||
           answer->head.field("content-type").starts_with(document["mediaType"].get<std::string>());
}

fetch::HttpAnswer manifest_answer(const fetch::HttpHead& head, const std::string& digest, std::string body) {
    fetch::HttpAnswer answer{{}, std::move(body)};
    answer.head.status = 200;
    answer.head.length = answer.body.empty() ? head.length : answer.body.size();
    answer.head.fields = {{"content-type", head.field("content-type")},
                          {"docker-content-digest", digest},
                          {"etag", '"' + digest + '"'}};
    return answer;
}

/// A registry may convert a manifest, or answer 404, for a client that does not accept all of these.
bool accepts_all_manifests(const std::string& accept) {
    return std::ranges::all_of(std::array{"oci.image.index.v1", "oci.image.manifest.v1",
                                          "distribution.manifest.list.v2", "distribution.manifest.v2"},
                               [&](const char* type) { return accept.contains(type); });
}

/// A HEAD confirms the tag and the client's access, because registries count only a GET as a pull. The
/// content comes from the fleet if any host has it.
class ManifestRequest {
  public:
    ManifestRequest(Exchange& client, RouteContext& context, Repository& repository, std::string reference)
        : client_(client),
          context_(context),
          repository_(repository),
          reference_(std::move(reference)),
          request_(forwarded(client, repository.url() + "/manifests/" + percent_encoded(reference_, ":"))) {}

    fetch::HttpAnswer answer() {
        Repository::Reply reply = repository_.ask({std::bind_front(&ManifestRequest::confirm, this),
                                                   [this] { return recall(); }, is_digest(reference_)});
        if (reply.anonymous && reply.anonymous->head.status == 404 &&
            (!is_digest(reference_) || accepts_all()))
            context_.answers.forget(is_digest(reference_) ? manifest(reference_) : tag());
        if (reply.stale || reply.answer.head.status != 200) return std::move(reply.answer);
        const std::string digest = digest_of(reply.answer);
        const bool is_public = reply.anonymous && reply.is_public() && digest_of(*reply.anonymous) == digest;
        if (is_public && !digest.empty()) remember(manifest_answer(reply.answer.head, digest, {}));
        if (client_.method == "HEAD") return std::move(reply.answer);

        fetch::HttpAnswer result = std::move(reply.answer);
        if (result.body.empty()) {
            const auto kept =
                is_public && !digest.empty() ? context_.answers.await(manifest(digest)) : std::nullopt;
            result = kept && has_digest(kept->body, digest)
                         ? manifest_answer(result.head, digest, kept->body)
                         : context_.http.ask(repository_.access(), request_, client_.stopped());
        }
        // The tag may have moved since the HEAD, to content that nobody has found to be public.
        const std::string received = digest.empty() ? digest_of(result) : digest;
        if (is_public && result.head.status == 200 && has_digest(result.body, received))
            remember(manifest_answer(result.head, received, result.body));
        return result;
    }

  private:
    [[nodiscard]] bool accepts_all() const { return accepts_all_manifests(client_.header("accept")); }

    [[nodiscard]] Subject manifest(const std::string& digest) const {
        return {repository_.url(), "manifest " + repository_.url() + '@' + digest, true};
    }

    [[nodiscard]] Subject tag() const {
        return {repository_.url(), "tag " + repository_.url() + ':' + reference_ +
                                       (accepts_all() ? "" : ' ' + client_.header("accept"))};
    }

    /// Returns an empty string if it is not known.
    [[nodiscard]] std::string digest_of(const fetch::HttpAnswer& answer) const {
        if (is_digest(reference_)) return reference_;
        if (std::string stated = answer.head.field("docker-content-digest"); is_digest(stated)) return stated;
        if (answer.body.empty()) return {};
        return "sha256:" + sha256_hex(answer.body);
    }

    /// Only a GET has the text of an error, and a registry may refuse every HEAD.
    [[nodiscard]] fetch::HttpAnswer confirm(const Access& access, const sources::Stopped& stopped) const {
        UpstreamRequest head = request_;
        head.method = "HEAD";
        head.renew = request_.method == "HEAD";
        fetch::HttpAnswer answer = context_.http.ask(access, head, stopped);
        if (answer.head.status == 200 || request_.method == "HEAD") return answer;
        return context_.http.ask(access, request_, stopped);
    }

    void remember(fetch::HttpAnswer answer) const {
        if (!answer.body.empty())
            context_.answers.remember(manifest(answer.head.field("docker-content-digest")), answer);
        answer.body.clear();
        if (!is_digest(reference_)) context_.answers.remember(tag(), answer);
    }

    [[nodiscard]] std::optional<fetch::HttpAnswer> recall() const {
        std::string digest = reference_;
        if (!is_digest(reference_)) {
            auto known = context_.answers.recall(tag());
            if (!known || known->head.status != 200) return std::nullopt;
            if (client_.method == "HEAD") return known;
            digest = known->head.field("docker-content-digest");
        }
        const auto kept = context_.answers.recall(manifest(digest));
        if (!kept || !is_manifest(kept, digest)) return std::nullopt;
        return manifest_answer(kept->head, digest, kept->body);
    }

    Exchange& client_;
    RouteContext& context_;
    Repository& repository_;
    const std::string reference_;
    const UpstreamRequest request_;
};

}  // namespace

void serve_manifest(Exchange& client, RouteContext& context, Repository& repository,
                    const std::string& reference) {
    relay(client, ManifestRequest(client, context, repository, reference).answer());
}

}  // namespace shoal::mirror
