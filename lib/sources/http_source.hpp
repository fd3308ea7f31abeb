#pragma once

#include "sources/remote_file.hpp"

namespace shoal::sources {

/// One file on a web server that supports Range requests. Its URL is its web seed.
class HttpSource : public ContentSource {
  public:
    /// Throws Error (kUsage) for a URL that no manifest can name.
    explicit HttpSource(const std::string& url);

    [[nodiscard]] std::string name() const override { return name_; }
    [[nodiscard]] std::string identity() const override { return access_.file.url; }
    manifest::Walk list(const manifest::WalkOptions& options, const Stopped& stopped) override;
    void read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size,
              const hashing::ByteSink& sink, const Stopped& stopped) const override;

  protected:
    struct Access {
        RemoteFile file;      ///< how this machine reads it
        RemoteFile web_seed;  ///< how other hosts read it; without a URL they cannot
        Version version{};
        std::vector<std::string> warnings{};
    };

    HttpSource(std::string url, std::string name) : url_(std::move(url)), name_(std::move(name)) {}
    [[nodiscard]] const std::string& url() const { return url_; }
    [[nodiscard]] const Access& last_access() const { return access_; }
    /// Asks the server for the current version, and finds out who may read it.
    [[nodiscard]] virtual Access probe(const Stopped& stopped) const;

  private:
    std::string url_;
    std::string name_;
    Access access_;  ///< of the last listing
};

}  // namespace shoal::sources
