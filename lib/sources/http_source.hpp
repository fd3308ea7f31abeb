#pragma once

#include <atomic>

#include "sources/remote_file.hpp"

namespace shoal::sources {

/// One file on a web server. Its URL is its web seed, if the server can be one.
class HttpSource : public ContentSource {
  public:
    /// Throws Error (kUsage) for a URL that no manifest can name.
    /// @param seeded  see open_source()
    HttpSource(const std::string& url, bool seeded);

    [[nodiscard]] std::string name() const override { return name_; }
    [[nodiscard]] std::string identity() const override;
    manifest::Walk list(const manifest::WalkOptions& options, const Stopped& stopped) override;
    void read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size,
              const hashing::ByteSink& sink, const Stopped& stopped) const override;
    [[nodiscard]] bool accepts_ranges(const manifest::WalkedFile&, const Stopped&) const override {
        return is_partial(access_.head);
    }
    [[nodiscard]] bool has_replicas() const override { return has_replicas_; }
    [[nodiscard]] std::vector<std::string> take_notices() const override { return gate_->take_notices(); }

  protected:
    struct Access {
        RemoteFile file;         ///< how this machine reads it
        RemoteFile web_seed;     ///< how other hosts read it; without a URL they cannot
        fetch::HttpHead head{};  ///< of read_beginning()
        std::vector<std::string> warnings{};
    };

    HttpSource(std::string url, std::string name, bool seeded)
        : url_(std::move(url)), name_(std::move(name)), seeded_(seeded) {}
    [[nodiscard]] const std::string& url() const { return url_; }
    [[nodiscard]] bool is_seeded() const { return seeded_; }
    [[nodiscard]] const std::shared_ptr<RequestGate>& gate() const { return gate_; }
    [[nodiscard]] const Access& last_access() const { return access_; }
    /// Asks the server for the current version, and finds out who may read it.
    [[nodiscard]] virtual Access probe(const Stopped& stopped);

  private:
    /// Returns null if the user has no credentials that the server might accept.
    [[nodiscard]] std::function<void(fetch::HttpRequest&)> stored_credentials() const;
    /// Reads the file's beginning. Throws Error if that is a web page, although the name is not that of one.
    [[nodiscard]] Access probe_with(std::function<void(fetch::HttpRequest&)> authorize,
                                    const Stopped& stopped) const;
    /// Removes a web seed that clients could not use, or throws Error if nothing else would serve the file.
    void check_web_seed();
    /// Repeats `request` while it throws OtherVersion, because the replicas behind one address may have
    /// different ETags. Only the listed version is ever read, and it has changed if no attempt finds it.
    /// @param position  of the download; the attempts are counted anew when it has moved
    void repeat_for_listed_version(const std::uint64_t& position, const std::function<void()>& request) const;

    std::string url_;  ///< without a user and password
    std::string name_;
    bool seeded_;
    int max_attempts_ = 1;  ///< to find the listed version; an object store has only one
    mutable std::atomic<bool> has_replicas_ = false;
    std::string password_;  ///< "USER:PASSWORD" of the URL
    std::shared_ptr<RequestGate> gate_ = std::make_shared<RequestGate>();
    Access access_;  ///< of the last listing
    Version version_;
};

}  // namespace shoal::sources
