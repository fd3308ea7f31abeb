#include "client/mirror/web/repository.hpp"

#include "common/base/log.hpp"
#include "common/text/url_secrets.hpp"

namespace shoal::mirror {
namespace {

/// How long a request waits for the upstream if it can do without. huggingface_hub gives up after 10 s.
constexpr std::chrono::seconds kUpstreamWait{5};
/// How long containerd waits for an upstream that has not answered lately. A firewall may hide it, while
/// containerd's next host works.
constexpr std::chrono::seconds kFirstAnswerWait{3};

}  // namespace

Repository::Repository(Exchange& client, RouteContext& context, Access access, std::string url)
    : client_(client), context_(context), access_(std::move(access)), url_(std::move(url)) {}

Repository::Reply Repository::ask(const Question& question) {
    const std::string& upstream = access_.upstream.url;
    const auto began = std::chrono::steady_clock::now();
    std::optional<fetch::HttpAnswer> earlier;
    bool recalled = !context_.options.stale;
    const auto has_earlier = [&] {
        if (!std::exchange(recalled, true)) earlier = question.recall();
        return earlier.has_value();
    };
    // A pull waits once for a silent upstream, and not for each blob.
    if (context_.silent_upstreams.contains(upstream, began)) {
        if (!has_earlier())
            refuse_after_timeout();
        else if (question.immutable)
            return serve_stale(std::move(earlier).value(), "it did not answer a recent request");
    }

    const auto is_late = [&] {
        const auto waited = std::chrono::steady_clock::now() - began;
        if (waited > kUpstreamWait && has_earlier()) return true;
        return waited > kFirstAnswerWait && client_.is_containerd() &&
               !context_.http.has_answered(access_.upstream) && !has_earlier();
    };
    Reply reply;
    try {
        reply.answer = question.send(access_, [&] { return client_.is_disconnected() || is_late(); });
    } catch (const HttpError& failure) {
        if (is_refusal(failure.status) && access_.credentials.is_anonymous()) context_.answers.refuse(url_);
        throw;
    } catch (const Error& failure) {
        // Finding that a host of the local network is gone takes the kernel three seconds. A client that
        // leaves as early as that says nothing about the upstream.
        const auto timeout = client_.is_disconnected() ? kUpstreamWait : std::chrono::seconds(2);
        if (const auto now = std::chrono::steady_clock::now(); now > began + timeout)
            context_.silent_upstreams.add(upstream, now);
        if (client_.is_disconnected()) throw;
        const bool timed_out = failure.code() == ExitCode::kInterrupted;
        if (has_earlier())
            return serve_stale(std::move(earlier).value(), timed_out ? "it does not answer" : failure.what());
        if (timed_out) throw timeout_error();
        throw;
    }
    context_.silent_upstreams.remove(upstream);
    if (!is_outage(reply.answer.head.status))
        reply.anonymous = anonymous_answer(question, reply.answer);
    else if (has_earlier())
        return serve_stale(std::move(earlier).value(), "it answers " + reply.answer.head.reason);
    return reply;
}

void Repository::refuse_after_timeout() const {
    if (client_.is_containerd() &&
        context_.silent_upstreams.contains(access_.upstream.url, std::chrono::steady_clock::now()))
        throw timeout_error();
}

HttpError Repository::timeout_error() const {
    return {502, access_.upstream.url + " did not answer in time", Cause::kTimeout};
}

Repository::Reply Repository::serve_stale(fetch::HttpAnswer answer, const std::string& why) {
    context_.counters.add_stale_answer(access_.upstream.label());
    log::warning(
        "serving a stale answer, because the upstream fails",
        {{"upstream", access_.upstream.name}, {"path", client_.path}, {"why", without_url_secrets(why)}});
    return {std::move(answer), true};
}

std::optional<fetch::HttpAnswer> Repository::anonymous_answer(const Question& question,
                                                              const fetch::HttpAnswer& own) {
    const auto began = std::chrono::steady_clock::now();
    const bool is_challenge = !access_.repository.empty() &&
                              access_.credentials.kind == Credentials::Kind::kNone && own.head.status == 401;
    if (is_challenge) return std::nullopt;
    const bool admitted = own.head.status < 400;
    fetch::HttpAnswer answer = own;
    if (!access_.credentials.is_anonymous()) {
        if (context_.private_repositories.contains(url_, began)) return std::nullopt;
        try {
            answer =
                question.send({access_.upstream, access_.repository, {Credentials::Kind::kAnonymous}}, [&] {
                    return client_.is_disconnected() ||
                           std::chrono::steady_clock::now() > began + kUpstreamWait;
                });
        } catch (const HttpError& failure) {
            answer.head.status = failure.status;
        } catch (const Error& failure) {
            log::warning("cannot find out whether content is public",
                         {{"path", client_.path}, {"why", without_url_secrets(failure.what())}});
            return std::nullopt;
        }
    }
    const long status = answer.head.status;
    const bool hidden = status == 404 && (admitted || answer.head.field("x-error-code") == "RepoNotFound");
    if (is_refusal(status) || hidden) {
        context_.answers.refuse(url_);
        if (admitted) context_.private_repositories.add(url_, began);
        return std::nullopt;
    }
    if (status >= 400 && status != 404) return std::nullopt;
    return answer;
}

}  // namespace shoal::mirror
