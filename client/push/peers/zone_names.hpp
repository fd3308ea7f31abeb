#pragma once

#include <map>
#include <string>
#include <utility>

namespace shoal::client::push {

/// Decides which zone name each host of a push is given. The host file does not list the origin, which knows
/// only its subnet. So the first zone with a host in that subnet is taken for the origin's, and gets its
/// name.
class ZoneNames {
  public:
    explicit ZoneNames(std::string origin) : origin_(std::move(origin)) {}

    /// Returns nothing if the host is to keep its own.
    /// @param listed  its zone in the host file; may be empty
    /// @param found   the one that it has found itself
    std::string for_host(const std::string& listed, const std::string& found) {
        if (listed.empty()) return {};
        const bool is_origins =
            !origin_is_placed_ && !origin_.empty() && (found == origin_ || listed == origin_);
        const auto [name, is_new] = names_.try_emplace(listed, is_origins ? origin_ : listed);
        origin_is_placed_ = origin_is_placed_ || (is_new && is_origins);
        return name->second;
    }

  private:
    std::string origin_;
    bool origin_is_placed_ = false;
    std::map<std::string, std::string> names_;  ///< by the listed ones
};

}  // namespace shoal::client::push
