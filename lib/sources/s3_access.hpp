#pragma once

#include "sources/remote_file.hpp"
#include "sources/s3_credentials.hpp"

namespace shoal::sources {

/// The settings with which a source reaches its bucket, and the requests that use them.
class S3Access {
  public:
    /// Takes the store of the environment, with the options applied. Runs no program. Throws Error.
    S3Access(const S3Options& options, std::shared_ptr<RequestGate> gate);

    /// Calls `attempt`, which sends requests for file(), until the store accepts the settings. It tries the
    /// region that the store names, the defaults instead of a profile that may be another store's, and the
    /// role of this machine. The settings that worked stay. Throws the first refusal otherwise.
    void connect(const std::function<void()>& attempt);

    [[nodiscard]] const S3Store& store() const { return store_; }
    /// The store with a valid key. Throws as S3Credentials::renew().
    [[nodiscard]] S3Store with_current_key(const Stopped& stopped) const;
    /// See ContentSource::identity().
    [[nodiscard]] std::string identity(const S3Object& object) const;

    [[nodiscard]] RemoteFile anonymous_file(const std::string& label, const S3Object& object) const;
    /// Its requests are signed if the store has a key.
    [[nodiscard]] RemoteFile file(const std::string& label, const S3Object& object) const;

  private:
    void use(const S3Store& store);

    S3Store store_;
    bool needs_key_;
    bool requester_pays_;
    std::shared_ptr<RequestGate> gate_;
    std::shared_ptr<Authorities> authorities_;
    std::shared_ptr<S3Credentials> credentials_;  ///< null without a key
};

}  // namespace shoal::sources
