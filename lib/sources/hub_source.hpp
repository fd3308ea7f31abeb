#pragma once

#include <map>

#include "common/base/mutex.hpp"
#include "sources/hub_location.hpp"
#include "sources/remote_file.hpp"

namespace shoal::sources {

/// A repository, directory or file on a Hugging Face hub. list() pins one commit, from which read() then
/// reads. A file's version is its digest in hex digits.
class HubSource final : public ContentSource {
  public:
    /// Only `endpoint` gets the token. Throws Error (kUsage).
    explicit HubSource(const std::string& url, std::string endpoint = hub_endpoint_of_environment(),
                       std::string token = hub_token_of_environment(),
                       fetch::Route route = fetch::Route::kFile);

    [[nodiscard]] std::string name() const override;
    [[nodiscard]] std::string identity() const override;
    [[nodiscard]] std::string commit() const override { return commit_; }
    manifest::Walk list(const manifest::WalkOptions& options, const Stopped& stopped) override;
    void read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size,
              const hashing::ByteSink& sink, const Stopped& stopped) const override;
    [[nodiscard]] FileDigest digest(const manifest::WalkedFile& file) const override;

    [[nodiscard]] const HubLocation& location() const { return location_; }
    /// The path of a listed file from the root of the repository.
    [[nodiscard]] std::string full_path(const manifest::WalkedFile& file) const {
        return directory_ + file.path;
    }

  private:
    [[nodiscard]] RemoteFile at_hub(const std::string& target) const;
    /// Sets the commit, and returns the paths that the hub reports for it.
    std::vector<std::string> pin_commit(const Stopped& stopped);
    [[nodiscard]] std::vector<manifest::WalkedFile> list_directory(bool recursive,
                                                                   const Stopped& stopped) const;

    std::string url_;
    HubLocation location_;
    std::string repository_;  ///< ORG/REPO
    std::string endpoint_;
    std::string token_;
    fetch::Route route_;
    std::string commit_;
    std::string directory_;                        ///< of the listed files; empty, or with a final slash
    std::map<std::string, std::string> versions_;  ///< by full path
    mutable Mutex mutex_;
    /// Where the hub has redirected to, by version. Asking it for each range would exceed its rate limit.
    mutable std::map<std::string, std::string> redirects_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::sources
