#pragma once

#include "sources/s3_access.hpp"

namespace shoal::sources {

/// The objects below s3://BUCKET/PREFIX/, as a directory without web seeds. A file's version is its ETag.
class S3PrefixSource final : public ContentSource {
  public:
    /// @param url  ends with a slash. Throws Error (kUsage).
    S3PrefixSource(const std::string& url, const S3Options& options);

    [[nodiscard]] std::string name() const override;
    [[nodiscard]] std::string identity() const override { return access_.identity(prefix_); }
    manifest::Walk list(const manifest::WalkOptions& options, const Stopped& stopped) override;
    void read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size,
              const hashing::ByteSink& sink, const Stopped& stopped) const override;
    [[nodiscard]] FileDigest digest(const manifest::WalkedFile& file) const override;
    [[nodiscard]] FileDigest fetch_digest(const manifest::WalkedFile& file,
                                          const Stopped& stopped) const override;
    [[nodiscard]] bool confirm_digest(const manifest::WalkedFile& file,
                                      const Stopped& stopped) const override;
    [[nodiscard]] std::vector<std::string> take_notices() const override { return gate_->take_notices(); }

  private:
    [[nodiscard]] std::vector<manifest::WalkedFile> list_objects(const Stopped& stopped) const;
    [[nodiscard]] RemoteFile object(const manifest::WalkedFile& file) const;

    std::string url_;
    S3Object prefix_;
    std::shared_ptr<RequestGate> gate_ = std::make_shared<RequestGate>();
    S3Access access_;
    bool checks_md5_;
};

}  // namespace shoal::sources
