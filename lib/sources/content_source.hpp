#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "common/cli/s3_options.hpp"
#include "hashing/stream_hasher.hpp"
#include "manifest/content_walk.hpp"
#include "sources/file_digest.hpp"
#include "sources/rate_limit.hpp"

namespace shoal::sources {

/// Polled during long operations, which throw Error (kInterrupted) once it returns true.
using Stopped = std::function<bool()>;

/// A file or a tree of files to send, on this machine or on a server.
class ContentSource {
  public:
    virtual ~ContentSource() = default;

    /// The default name of the content.
    [[nodiscard]] virtual std::string name() const = 0;
    /// The file or directory that can be mapped and served in place; empty if it must be downloaded.
    [[nodiscard]] virtual std::filesystem::path path() const { return {}; }
    /// Lists the selected files, each with its path, size, version and web seed. Throws Error.
    virtual manifest::Walk list(const manifest::WalkOptions& options, const Stopped& stopped) = 0;
    /// Passes a range within a listed file to `sink`, in order. Several threads may read at once. Throws
    /// Error, and then the bytes must be discarded: kMismatch if the file no longer has the listed version.
    virtual void read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size,
                      const hashing::ByteSink& sink, const Stopped& stopped) const = 0;

    // Call these only after list().
    /// Two sources with the same identity have comparable versions. It may contain a secret.
    [[nodiscard]] virtual std::string identity() const = 0;
    /// The commit that was listed; empty if the source has no commits.
    [[nodiscard]] virtual std::string commit() const { return {}; }
    /// The server's digest of a file, which read() does not check.
    [[nodiscard]] virtual FileDigest digest(const manifest::WalkedFile&) const { return {}; }
    /// The same, or a better one that takes a request. Throws Error.
    [[nodiscard]] virtual FileDigest fetch_digest(const manifest::WalkedFile& file, const Stopped&) const {
        return digest(file);
    }
    /// False if each read() costs all bytes before its range too. It may send requests. Throws Error.
    [[nodiscard]] virtual bool accepts_ranges(const manifest::WalkedFile&, const Stopped&) const {
        return true;
    }
    /// Whether read() has met several servers that give one file different versions. Each request may then
    /// take many attempts, so the rest of a file is best read in one.
    [[nodiscard]] virtual bool has_replicas() const { return false; }
    /// After a mismatch, finds out whether an MD5 digest really describes the file's bytes. Throws Error.
    [[nodiscard]] virtual bool confirm_digest(const manifest::WalkedFile&, const Stopped&) const {
        return true;
    }

    /// Returns each message for the user once, about a server that makes list() or read() wait. Any thread
    /// may call it, also from a Stopped function.
    [[nodiscard]] virtual std::vector<std::string> take_notices() const { return {}; }

    /// Whoever downloads the content applies this limit to the bytes that read() passes on.
    [[nodiscard]] RateLimit& rate_limit() const { return rate_limit_; }

  private:
    mutable RateLimit rate_limit_;
};

/// Whether open_source() takes the location for a URL.
bool is_remote(std::string_view location);

/// Returns the hf:// form of a hub's page, and a URL with its scheme in lower case. Other text stays as it
/// is.
std::string canonical_location(const std::string& location);

/// Opens a path or an http(s)://, s3:// or hf:// URL without sending a request. Throws Error (kUsage).
/// @param seeded  this machine will serve the content, so that it needs no web seed and may be an S3 prefix
std::unique_ptr<ContentSource> open_source(const std::string& typed, const S3Options& s3, bool seeded);

}  // namespace shoal::sources
