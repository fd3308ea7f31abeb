#pragma once

#include <string>
#include <string_view>

#include "client/webseed/web_seed_look.hpp"
#include "common/net/ip_address.hpp"

namespace shoal::webseed {

/// Applies the Rules to each address that one request leads to, through its host name or its redirects.
class AddressGuard {
  public:
    /// @param rules  outlives this object
    AddressGuard(const Rules& rules, std::string_view url) : rules_(rules), has_query_(url.contains('?')) {}

    /// For fetch::HttpSink::may_connect.
    bool allows(const IpAddress& address);
    /// Why it last refused an address; empty if it has refused none.
    [[nodiscard]] const std::string& refusal() const { return refusal_; }

  private:
    const Rules& rules_;
    bool has_query_;
    bool was_public_ = false;
    std::string refusal_;
};

}  // namespace shoal::webseed
