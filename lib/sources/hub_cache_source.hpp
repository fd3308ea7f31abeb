#pragma once

#include "sources/hub_source.hpp"

namespace shoal::sources {

/// A HubSource in the layout of huggingface_hub's cache: blobs/DIGEST, links to them in snapshots/COMMIT,
/// refs/REV and trees/COMMIT.json. The links are the tree entries of the listing. Filters apply to the paths
/// on the hub.
class HubCacheSource final : public ContentSource {
  public:
    explicit HubCacheSource(const std::string& url) : hub_(url) {}

    /// Such as models--ORG--REPO.
    [[nodiscard]] std::string name() const override;
    [[nodiscard]] std::string identity() const override { return "cache of " + hub_.identity(); }
    [[nodiscard]] std::string commit() const override { return hub_.commit(); }
    manifest::Walk list(const manifest::WalkOptions& options, const Stopped& stopped) override;
    void read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size,
              const hashing::ByteSink& sink, const Stopped& stopped) const override;
    [[nodiscard]] FileDigest digest(const manifest::WalkedFile& file) const override;
    [[nodiscard]] bool accepts_ranges(const manifest::WalkedFile& file,
                                      const Stopped& stopped) const override;
    [[nodiscard]] std::vector<std::string> take_notices() const override { return hub_.take_notices(); }

  private:
    HubSource hub_;
    std::map<std::string, manifest::WalkedFile> blobs_;  ///< the hub's files, by their path in the cache
    std::map<std::string, std::string> texts_;           ///< the content of the other files, by their path
};

}  // namespace shoal::sources
