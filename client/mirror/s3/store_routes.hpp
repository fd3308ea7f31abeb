#pragma once

#include <functional>
#include <map>
#include <optional>

#include "client/mirror/s3/object_response.hpp"
#include "client/mirror/s3/store_request.hpp"
#include "sources/s3_access.hpp"

namespace shoal::mirror {

/// The reading side of S3's API, for the prefixes of one store. It asks the store with the daemon's key for a
/// client that has proved its right to that, and without a key for any other. For any thread.
class StoreRoutes {
  public:
    /// @param only_cached  no download is to begin
    using Open = std::function<BlobHandle(const RemoteBlob&, bool only_cached)>;
    using ObeysUserOf = std::function<bool(int socket)>;

    /// Takes the store of the environment. Throws Error.
    StoreRoutes(const MirrorOptions& options, Counters& counters, Open open, ObeysUserOf obeys_user_of);

    /// Whether the request is one of an S3 client.
    [[nodiscard]] bool serves(std::string_view path, std::string_view authorization) const;
    /// Throws HttpError and Error.
    void answer(Exchange& client);

  private:
    /// What this host has lately learnt and done about an object.
    struct Recent {
        fetch::HttpHead head;
        TimePoint described_at{};
        std::uint64_t excerpt_bytes = 0;
    };

    /// Until a request has succeeded, each one looks for the bucket's region and the right key first.
    sources::S3Access access_for(Exchange& client, const StoreRequest& request);
    bool may_use_key(Exchange& client, const sources::S3Access& access) const;
    /// Returns nothing if the store refuses, or if its answer does not identify the object's bytes.
    std::optional<fetch::HttpHead> describe(Exchange& client, const StoreRequest& request,
                                            const sources::RemoteFile& file);
    /// Whether a range is one of the first small ones, such as a model's header, that a client reads of an
    /// object.
    bool is_excerpt(const std::string& url, std::uint64_t bytes);
    /// Returns false, and has sent nothing, if the store has to answer.
    bool send_object(Exchange& client, const StoreRequest& request, sources::RemoteFile file,
                     const std::string& identity);

    const MirrorOptions& options_;
    Counters& counters_;
    const Open open_;
    const ObeysUserOf obeys_user_of_;
    const sources::S3Access configured_;
    Mutex mutex_;
    std::map<std::string, sources::S3Access> connected_ SHOAL_GUARDED_BY(mutex_);  ///< by bucket
    std::map<std::string, Recent> recent_ SHOAL_GUARDED_BY(mutex_);                ///< by URL
};

}  // namespace shoal::mirror
