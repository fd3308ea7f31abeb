#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "common/fetch/http_request.hpp"

namespace shoal::remote {

/// Reads one repository through a mirror (OCI Distribution Specification). The mirror's token service handles
/// both Basic and Bearer registries, so no other server is contacted. Each thread needs its own copy. The
/// functions throw Error.
class RegistryClient {
  public:
    struct Options {
        std::string label;       ///< the image as the user wrote it
        std::string mirror;      ///< http://ADDRESS:PORT
        std::string repository;  ///< begins with the name of the upstream
        std::string login;       ///< "USER:PASSWORD"; empty: none
        std::function<bool()> stopped;
    };

    explicit RegistryClient(Options options) : options_(std::move(options)) {}

    [[nodiscard]] const std::string& label() const { return options_.label; }
    /// @param version  a tag or a digest
    std::string manifest(const std::string& version);
    /// Discards the bytes. The mirror sends the last one only if the digest matches.
    void read_blob(const std::string& digest);

  private:
    [[nodiscard]] fetch::HttpRequest request_for(const std::string& url) const;
    void get(const std::string& path, const std::function<void(std::string_view)>& take);
    [[nodiscard]] std::string answer_challenge(std::string_view challenge) const;
    void require_success(const fetch::HttpHead& head, std::string_view body) const;

    Options options_;
    std::string authorization_;
};

}  // namespace shoal::remote
