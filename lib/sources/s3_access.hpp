#pragma once

#include "sources/remote_file.hpp"
#include "sources/s3_object.hpp"

/// The requests that the sources for an object and for a prefix share.
namespace shoal::sources {

/// The store of the environment, with the options applied. Throws Error (kUsage).
S3Store chosen_store(const S3Options& options);

/// Its requests are signed if the store has a key.
RemoteFile store_file(const std::string& label, const S3Object& object, const S3Store& store);

/// Returns the MD5 digest that a quoted ETag seems to be. That of a multipart upload is none.
FileDigest digest_of_etag(std::string_view etag);

/// Asks how the object is stored, because the ETag of some only looks like an MD5 digest. Throws as look().
bool etag_is_md5(RemoteFile object, const Stopped& stopped);

}  // namespace shoal::sources
