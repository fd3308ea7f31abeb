#include "client/mirror/answers/public_answers.hpp"

#include <nlohmann/json.hpp>
#include <set>

#include "common/base/digest.hpp"
#include "common/base/time_of_day.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"
#include "sources/file_digest.hpp"

namespace shoal::mirror {
namespace {

constexpr int kAnswerFormat = 1;

/// Trackers see only this, so they do not learn the names of private repositories.
std::string answer_key(const std::string& name) {
    return sha1_hex(name);
}

std::string refusal_key(const std::string& repository) {
    return answer_key("refusal " + repository);
}

std::int64_t milliseconds_now() {
    return std::chrono::floor<std::chrono::milliseconds>(time_of_day().time_since_epoch()).count();
}

struct DecodedAnswer {
    std::string refusal_key;  ///< of the repository that it came from
    fetch::HttpAnswer answer;
};

/// One line of JSON, followed by the body.
std::string encode_answer(const std::string& repository, const fetch::HttpAnswer& answer) {
    nlohmann::json head{{"format", kAnswerFormat},
                        {"refusal", refusal_key(repository)},
                        {"status", answer.head.status},
                        {"fields", nlohmann::json::object()}};
    if (answer.head.length) head["length"] = *answer.head.length;
    for (const char* name : {"content-type", "docker-content-digest", "etag", "link", "x-error-code",
                             "x-error-message", "x-linked-etag", "x-linked-size", "x-repo-commit"})
        if (const std::string value = answer.head.field(name); !value.empty()) head["fields"][name] = value;
    return dump_json(head) + '\n' + answer.body;
}

/// Returns nothing for damaged bytes and for another format.
std::optional<DecodedAnswer> decode_answer(const std::optional<StoredAnswer>& stored) try {
    const std::size_t end = stored ? stored->bytes.find('\n') : std::string::npos;
    if (!stored || end == std::string::npos) return std::nullopt;
    const nlohmann::json head = parse_json(std::string_view(stored->bytes).substr(0, end));
    DecodedAnswer decoded{head.at("refusal").get<std::string>(), {{}, stored->bytes.substr(end + 1)}};
    if (head.at("format") != kAnswerFormat || !sources::is_lower_hex(decoded.refusal_key, 40))
        return std::nullopt;
    fetch::HttpHead& result = decoded.answer.head;
    head.at("status").get_to(result.status);
    head.at("fields").get_to(result.fields);
    if (head.contains("length")) result.length = head["length"].get<std::uint64_t>();
    result.etag = result.field("etag");
    return decoded;
} catch (const nlohmann::json::exception&) {
    return std::nullopt;
}

fetch::HttpAnswer answer_with_status(long status) {
    fetch::HttpAnswer answer;
    answer.head.status = status;
    return answer;
}

}  // namespace

PublicAnswers::PublicAnswers(const MirrorOptions& options, TrackerServers& trackers)
    : closed_(options.closed),
      store_(options.directory / "shoal-answers.db"),
      sharing_(store_, trackers, options.authorize) {}

void PublicAnswers::put(const StoredAnswer& answer, bool verifiable) {
    store_.put(answer, closed_ || verifiable);
    sharing_.notify();
}

void PublicAnswers::remember(const Subject& subject, const fetch::HttpAnswer& answer) {
    put({answer_key(subject.name), milliseconds_now(), encode_answer(subject.repository, answer)},
        subject.verifiable);
}

void PublicAnswers::refuse(const std::string& repository) {
    put({refusal_key(repository), milliseconds_now(), encode_answer(repository, answer_with_status(401))},
        true);
}

void PublicAnswers::forget(const Subject& subject) {
    const auto known = decode_answer(newest(answer_key(subject.name), subject.verifiable));
    if (known && known->refusal_key == refusal_key(subject.repository))
        remember(subject, answer_with_status(404));
}

std::optional<StoredAnswer> PublicAnswers::newest(const std::string& key, bool verifiable) {
    std::optional<StoredAnswer> own = store_.get(key);
    // Outside a closed fleet anybody can write to the tracker, so nothing from there is kept or preferred.
    if (!closed_) return own || !verifiable ? own : sharing_.get(key);
    std::optional<StoredAnswer> other = sharing_.get(key);
    if (!other || (own && own->time >= other->time)) return own;
    store_.put(*other, true);
    return other;
}

std::optional<fetch::HttpAnswer> PublicAnswers::recall(const Subject& subject) {
    const auto stored = newest(answer_key(subject.name), subject.verifiable);
    auto decoded = decode_answer(stored);
    if (!stored || !decoded) return std::nullopt;
    for (const std::string& key : std::set{refusal_key(subject.repository), decoded->refusal_key})
        if (const auto refusal = newest(key, true); refusal && refusal->time >= stored->time)
            return std::nullopt;
    return std::move(decoded->answer);
}

std::optional<fetch::HttpAnswer> PublicAnswers::await(const Subject& subject) {
    const std::string key = answer_key(subject.name);
    auto decoded = decode_answer(store_.get(key));
    if (!decoded) decoded = decode_answer(sharing_.await(key));
    if (!decoded) return std::nullopt;
    return std::move(decoded->answer);
}

}  // namespace shoal::mirror
