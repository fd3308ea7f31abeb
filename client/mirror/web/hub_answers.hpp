#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "client/mirror/answers/public_answers.hpp"

namespace shoal::mirror {

bool is_commit(std::string_view revision);

/// The public answers for one path of a hub's repository. They are kept by commit, beside the last commit of
/// each branch, so that the stale files of a branch belong together.
class HubAnswers {
  public:
    /// @param repository  its URL
    /// @param resource    the request without its repository and revision
    HubAnswers(PublicAnswers& answers, std::string repository, std::string_view revision,
               std::string resource);

    /// @param commit  that the answer is for; may be empty
    void remember(const fetch::HttpAnswer& answer, const std::string& commit) const;
    [[nodiscard]] std::optional<fetch::HttpAnswer> recall() const;

  private:
    [[nodiscard]] Subject branch() const;
    [[nodiscard]] Subject resource_at(const std::string& revision) const;

    PublicAnswers& answers_;
    const std::string repository_;
    const std::string revision_;
    const std::string resource_;
};

}  // namespace shoal::mirror
