#pragma once

#include <map>

#include "common/base/mutex.hpp"
#include "sources/hub_location.hpp"
#include "sources/remote_file.hpp"

namespace shoal::sources {

/// A file in the hub's listing of a commit.
struct HubFile {
    std::string path;  ///< from the root of the repository
    std::uint64_t size = 0;
    std::string blob_id;     ///< git's SHA-1, which for an LFS file is that of its pointer
    std::string lfs_sha256;  ///< empty unless it is an LFS file
    std::string xet_hash;    ///< may be empty
};

/// A repository, directory or file on a Hugging Face hub. list() pins one commit, from which read() then
/// reads. A file's version is its digest in hex digits.
class HubSource final : public ContentSource {
  public:
    /// On the hub of the environment, which alone gets the token. Throws Error (kUsage).
    explicit HubSource(const std::string& url)
        : HubSource(url, hub_endpoint_of_environment(), hub_token_of_environment(), false) {}
    /// Through a mirror, and through no proxy, which could not reach it and must not see the token. Its
    /// errors are not waited out, because it has made its own retries.
    HubSource(const std::string& url, std::string mirror, std::string token)
        : HubSource(url, std::move(mirror), std::move(token), true) {}

    [[nodiscard]] std::string name() const override;
    [[nodiscard]] std::string identity() const override;
    [[nodiscard]] std::string commit() const override { return commit_; }
    manifest::Walk list(const manifest::WalkOptions& options, const Stopped& stopped) override;
    void read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size,
              const hashing::ByteSink& sink, const Stopped& stopped) const override;
    [[nodiscard]] FileDigest digest(const manifest::WalkedFile& file) const override;
    [[nodiscard]] bool accepts_ranges(const manifest::WalkedFile& file,
                                      const Stopped& stopped) const override;
    [[nodiscard]] std::vector<std::string> take_notices() const override { return gate_->take_notices(); }

    [[nodiscard]] const HubLocation& location() const { return location_; }
    /// The path of a listed file from the root of the repository.
    [[nodiscard]] std::string full_path(const manifest::WalkedFile& file) const {
        return directory_ + file.path;
    }
    /// All files of the listed commit, whatever the location's path and the filters are. Throws Error.
    [[nodiscard]] std::vector<HubFile> list_repository(const Stopped& stopped) const;

  private:
    HubSource(const std::string& url, std::string endpoint, std::string token, bool is_mirror);

    /// @param in_ranges  finds out where the hub redirects to, unless that is known
    [[nodiscard]] RemoteFile content(const manifest::WalkedFile& file, bool in_ranges,
                                     const Stopped& stopped) const;
    [[nodiscard]] RemoteFile at_hub(const std::string& target) const;
    /// Sets the commit, and returns the paths that the hub reports for it.
    std::vector<std::string> pin_commit(const Stopped& stopped);
    /// @param directory  empty, or with a final slash
    [[nodiscard]] std::vector<HubFile> list_directory(const std::string& directory, bool recursive,
                                                      const Stopped& stopped) const;
    /// Sets the directory and the files of the location's path. Returns whether that is a single file.
    bool list_path(bool is_known_file, const Stopped& stopped);

    std::string url_;
    HubLocation location_;
    std::string repository_;  ///< ORG/REPO
    std::string endpoint_;
    std::string token_;
    fetch::Route route_;
    std::shared_ptr<RequestGate> gate_;
    std::string commit_;
    std::string directory_;  ///< of the listed files; empty, or with a final slash
    std::vector<HubFile> files_;
    std::map<std::string, std::string> versions_;  ///< by full path
    mutable Mutex mutex_;
    /// Where the hub has redirected to, by version. Asking it for each range would exceed its rate limit.
    mutable std::map<std::string, std::shared_ptr<Redirect>> redirects_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::sources
