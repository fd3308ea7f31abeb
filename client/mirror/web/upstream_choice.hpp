#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "client/mirror/cache/mirror_options.hpp"

namespace shoal::mirror {

struct ChosenUpstream {
    std::string name;
    std::string url;
    bool configured = true;  ///< false: a client has named it, and kAnyUpstream admits it

    /// For metrics, whose labels a client must not choose.
    [[nodiscard]] std::string label() const { return configured ? name : std::string(kAnyUpstream); }
};

/// What the mirror may contact on behalf of an upstream that is not configured: no loopback or link-local
/// address, and only by HTTPS.
bool is_permitted_address(const IpAddress& address);
bool is_permitted_url(std::string_view url);

/// Decides which upstream a request, and therefore its credentials, are for. The functions throw HttpError if
/// it is none.
class UpstreamChoice {
  public:
    /// @param upstreams  outlive this object
    UpstreamChoice(const std::vector<Upstream>& upstreams, const IpAddress& client);

    /// @param name  of a registry, as in containerd's parameter `ns`
    [[nodiscard]] ChosenUpstream registry(std::string_view name) const;
    /// Removes a leading "NAME/" from the repository. Without one, the request is for the only upstream, or
    /// else for `usual`.
    ChosenUpstream take_registry(std::string_view& repository, std::string_view usual) const;
    /// The same for a path of a hub, which is always a configured upstream.
    ChosenUpstream take_hub(std::string_view& path) const;

  private:
    [[nodiscard]] ChosenUpstream configured(std::string_view name) const;
    /// Returns an empty name, and leaves the path alone, if it names no upstream and no host.
    std::string_view take_name(std::string_view& path) const;

    const std::vector<Upstream>& upstreams_;
    std::vector<std::string_view> names_;  ///< without kAnyUpstream
    const bool local_client_;
};

}  // namespace shoal::mirror
