#include "client/mirror/web/hub_answers.hpp"

#include <fmt/format.h>

#include "sources/file_digest.hpp"

namespace shoal::mirror {

bool is_commit(std::string_view revision) {
    return sources::is_lower_hex(revision, 40);
}

HubAnswers::HubAnswers(PublicAnswers& answers, std::string repository, std::string_view revision,
                       std::string resource)
    : answers_(answers),
      repository_(std::move(repository)),
      revision_(revision),
      resource_(std::move(resource)) {}

Subject HubAnswers::branch() const {
    return {repository_, fmt::format("branch {} {}", repository_, revision_)};
}

Subject HubAnswers::resource_at(const std::string& revision) const {
    return {repository_, fmt::format("hub {} {} {}", repository_, revision, resource_)};
}

void HubAnswers::remember(const fetch::HttpAnswer& answer, const std::string& commit) const {
    const bool names_commit = !is_commit(revision_) && is_commit(commit);
    answers_.remember(resource_at(names_commit ? commit : revision_), answer);
    if (answer.head.field("x-error-code") == "RevisionNotFound") return answers_.forget(branch());
    if (!names_commit) return;
    fetch::HttpAnswer pointer{{}, commit};
    pointer.head.status = 200;
    answers_.remember(branch(), pointer);
}

std::optional<fetch::HttpAnswer> HubAnswers::recall() const {
    std::optional<fetch::HttpAnswer> answer;
    if (!is_commit(revision_)) {
        const auto pointer = answers_.recall(branch());
        if (pointer && pointer->head.status != 200) return std::nullopt;
        if (pointer) answer = answers_.recall(resource_at(pointer->body));
    }
    if (!answer) answer = answers_.recall(resource_at(revision_));
    // Libraries ask for optional files, and need to hear that those are missing.
    if (answer && answer->head.status == 404 && answer->head.field("x-error-code") != "EntryNotFound")
        return std::nullopt;
    return answer;
}

}  // namespace shoal::mirror
