#pragma once

#include <map>
#include <string>
#include <vector>

#include "client/mirror/web/exchange.hpp"
#include "client/mirror/web/failure.hpp"
#include "sources/s3_object.hpp"

namespace shoal::mirror {

/// Returns the error to throw, so that the client gets this code of S3.
HttpError s3_refusal(Exchange& client, long status, const char* code, const std::string& message);

/// What an S3 client asks for, in path style, without its own credentials.
struct StoreRequest {
    /// Throws HttpError unless it only reads, and only below one of these prefixes.
    StoreRequest(Exchange& client, const std::vector<sources::S3Object>& prefixes);

    sources::S3Object object;          ///< the key is empty for a request about the bucket
    std::string query;                 ///< with its '?', in the form that a signature needs
    std::vector<std::string> headers;  ///< to pass on, except Range
    bool is_cacheable = false;         ///< it is a GET of an object's plain bytes
    bool is_conditional = false;       ///< other than by If-Match
    bool has_version_id = false;       ///< its bytes never change
};

/// Returns whether the client has signed its request with this key, and false for any other key. Throws
/// HttpError if that signature is wrong or has expired.
bool is_signed_with(Exchange& client, const sources::S3Key& key, std::int64_t now);

}  // namespace shoal::mirror
