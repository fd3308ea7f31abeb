#pragma once

#include "sources/remote_file.hpp"

/// The digests that an object store has for an object.
namespace shoal::sources {

/// Returns the MD5 digest that a quoted ETag seems to be. That of a multipart upload is none.
FileDigest digest_of_etag(std::string_view etag);

/// Asks how the object is stored, because the ETag of some only looks like an MD5 digest. Throws as
/// read_beginning().
bool etag_is_md5(const RemoteFile& object, const Stopped& stopped);

/// Returns the checksum of the whole object in a response. A checksum of its parts' checksums is none.
FileDigest full_object_checksum(const fetch::HttpHead& head);

/// Asks for the object's checksum if that is worth a request, which it is not for a small object of one part.
/// Returns `otherwise` if there is none. Throws Error if the store keeps failing.
FileDigest fetch_checksum(const RemoteFile& object, const Version& version, const FileDigest& otherwise,
                          const Stopped& stopped);

}  // namespace shoal::sources
