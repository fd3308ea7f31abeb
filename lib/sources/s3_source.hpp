#pragma once

#include "sources/http_source.hpp"
#include "sources/s3_access.hpp"

namespace shoal::sources {

/// One object in an S3 store. It has a web seed if it is public or presigned.
class S3Source final : public HttpSource {
  public:
    /// See open_source().
    /// @param now  seconds since 1970, from which a presigned URL is valid
    S3Source(const std::string& url, const S3Options& options, bool seeded, std::int64_t now);

    [[nodiscard]] std::string identity() const override { return store_.identity(object_); }
    [[nodiscard]] FileDigest digest(const manifest::WalkedFile& file) const override;
    [[nodiscard]] FileDigest fetch_digest(const manifest::WalkedFile& file,
                                          const Stopped& stopped) const override;
    [[nodiscard]] bool confirm_digest(const manifest::WalkedFile& file,
                                      const Stopped& stopped) const override;

  private:
    [[nodiscard]] Access probe(const Stopped& stopped) override;
    /// With the store's current settings.
    [[nodiscard]] Access probe_store(const Stopped& stopped) const;

    S3Object object_;
    S3Access store_;
    std::optional<std::chrono::milliseconds> presign_;
    bool checks_md5_;
    std::int64_t now_;
};

}  // namespace shoal::sources
