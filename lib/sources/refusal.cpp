#include "sources/refusal.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/text/printable.hpp"
#include "common/text/text.hpp"

namespace shoal::sources {
namespace {

bool is_transient(long status) {
    return status == 408 || status == 429 || (status >= 500 && status != 501 && status != 505);
}

bool is_denial(long status) {
    return status == 401 || status == 403;
}

/// A hub describes an error in headers, and an object store in the elements of a document that may be cut
/// off.
std::string error_field(const fetch::HttpAnswer& answer, const char* header, const std::string& element) {
    if (std::string value = answer.head.field(header); !value.empty()) return value;
    const std::string tag = "<" + element + ">";
    const auto begin = answer.body.find(tag);
    const auto end = answer.body.find("</" + element + ">", begin);
    if (end == std::string::npos) return {};
    std::string text = answer.body.substr(begin + tag.size(), end - begin - tag.size());
    for (const auto& [entity, character] : {std::pair<std::string_view, const char*>{"&apos;", "'"},
                                            {"&#39;", "'"},
                                            {"&quot;", "\""},
                                            {"&#34;", "\""},
                                            {"&amp;", "&"}})
        for (auto at = text.find(entity); at != std::string::npos; at = text.find(entity, at + 1))
            text.replace(at, entity.size(), character);
    return text;
}

std::string error_code(const fetch::HttpAnswer& answer) {
    return error_field(answer, "x-error-code", "Code");
}

std::string error_message(const fetch::HttpAnswer& answer) {
    return error_field(answer, "x-error-message", "Message");
}

std::string named_region(const fetch::HttpAnswer& answer) {
    const std::string region = error_field(answer, "x-amz-bucket-region", "Region");
    // It may become a part of a host name.
    return region.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string::npos ? region
                                                                                                  : "";
}

std::string answer_text(const fetch::HttpAnswer& answer) {
    constexpr std::size_t kMaxMessageBytes = 400;
    const std::string code = error_code(answer);
    const std::string message = error_message(answer);
    std::string text = printable(code.empty() ? answer.head.reason : answer.head.reason + " (" + code + ")");
    std::string letters = message;
    std::erase_if(letters, [](char c) { return c == ' ' || c == '.'; });
    if (!message.empty() && !equal_ignoring_case(letters, code))
        text += fmt::format(" \"{}\"", printable(message, kMaxMessageBytes));
    return text;
}

std::string advice_for(const fetch::HttpAnswer& answer, const std::string& no_key_advice) {
    const long status = answer.head.status;
    const std::string code = error_code(answer);
    const bool expired = lower_case(error_message(answer)).find("expired") != std::string::npos;
    if (is_transient(status)) return "the server still fails after several attempts; try again later";
    if (code == "ExpiredToken" || code == "InvalidToken" || code == "TokenRefreshRequired")
        return "renew the temporary credentials";
    if (expired && answer.head.fields.contains("x-error-message"))
        return "run 'hf auth whoami', which renews the token of a browser login, or log in again";
    if (expired) return "run the command again with a new link";
    if (code == "PermanentRedirect" || code == "AuthorizationHeaderMalformed") {
        const std::string region = named_region(answer);
        return "specify the bucket's region with --s3-region" + (region.empty() ? "" : " " + region);
    }
    if (code == "SecondLevelDomainForbidden" || code == "PathStyleRequestNotAllowed")
        return "run 'aws configure set s3.addressing_style virtual'";
    if (code == "InvalidObjectState") return "the object is archived, so restore it in the store first";
    if (code == "GatedRepo")
        return "request access on the repository's page, and set HF_TOKEN or run 'hf auth login' with that "
               "account";
    if (code == "NoSuchKey") return "check the URL; a prefix must end with a slash";
    if (code == "RequestTimeTooSkewed") return "correct this machine's clock";
    if (code == "InvalidAccessKeyId" || code == "SignatureDoesNotMatch")
        return "check the access key, and that it belongs to this endpoint and region";
    if (is_denial(status) && !no_key_advice.empty()) return no_key_advice;
    return "check the URL and its access permissions";
}

std::chrono::seconds pause_of(const fetch::HttpHead& head) {
    constexpr unsigned kMaxSeconds = 300;
    auto seconds = parse_number<unsigned>(head.field("retry-after"));
    const std::string limit = head.field("ratelimit");
    if (const auto at = limit.rfind(";t="); !seconds && head.status == 429 && at != std::string::npos)
        seconds = parse_number<unsigned>(limit.substr(at + 3));
    return std::chrono::seconds(std::min(seconds.value_or(0), kMaxSeconds));
}

}  // namespace

Refused::Refused(const std::string& label, const std::string& no_key_advice, const fetch::HttpAnswer& answer)
    : Error(ExitCode::kFailed, label, "the server returned " + answer_text(answer),
            advice_for(answer, no_key_advice)),
      response_(std::make_shared<const fetch::HttpAnswer>(answer)),
      answer_(answer_text(answer)),
      status_(answer.head.status),
      region_(named_region(answer)),
      requested_pause_(pause_of(answer.head)) {}

bool Refused::is_final() const {
    return !is_transient(status_);
}

bool Refused::denies_access() const {
    return is_denial(status_);
}

}  // namespace shoal::sources
