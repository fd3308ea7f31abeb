#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "common/base/error.hpp"
#include "manifest/origin/origin.hpp"

/// The requests for an origin's content. Each is repeated after a server error or a broken connection.
namespace shoal::origin {

/// What a server tells one content from another by.
struct Version {
    std::uint64_t length = 0;
    std::string etag;
    std::string last_modified;
};

/// The server has answered with an error status.
class Refused : public Error {
  public:
    /// @param body  of the answer, where an object store names the error
    Refused(const Origin& origin, long status, const std::string& reason, const std::string& body);

    /// "403 Forbidden (AccessDenied)"
    [[nodiscard]] const std::string& answer() const { return answer_; }
    /// Asking again would not help, but asking otherwise may.
    [[nodiscard]] bool is_final() const { return is_final_; }

  private:
    std::string answer_;
    bool is_final_;
};

enum class Access {
    kWebSeed,  ///< the web seed's URL without credentials, as hosts ask
    kKey,      ///< the origin's URL, signed where there is a key
};

/// Asks for the first byte. Throws Refused, and Error as create_manifest().
Version look(const Origin& origin, Access access, const std::function<bool()>& stopped);

/// Throws Error (kMismatch) where they differ.
void require_same(const Origin& origin, const Version& before, const Version& now);

/// Gives each byte to `take` once and in order, until that returns false. Throws as look().
void download(const Origin& origin, Access access, const Version& expected,
              const std::function<bool(std::string_view)>& take, const std::function<bool()>& stopped);

}  // namespace shoal::origin
