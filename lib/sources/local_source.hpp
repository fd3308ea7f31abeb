#pragma once

#include "sources/content_source.hpp"

namespace shoal::sources {

/// The version of a local file: its inode, modification time and ctime. Hash caches store this text.
std::string local_version(const manifest::WalkedFile& file);

class LocalSource final : public ContentSource {
  public:
    explicit LocalSource(std::filesystem::path path);

    [[nodiscard]] std::string name() const override;
    [[nodiscard]] std::filesystem::path path() const override { return path_; }
    [[nodiscard]] std::string identity() const override { return path_; }
    manifest::Walk list(const manifest::WalkOptions& options, const Stopped& stopped) override;
    void read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size,
              const hashing::ByteSink& sink, const Stopped& stopped) const override;

  private:
    std::filesystem::path path_;
};

}  // namespace shoal::sources
