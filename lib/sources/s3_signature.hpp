#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>

#include "common/fetch/http_request.hpp"
#include "sources/s3_object.hpp"

/// AWS Signature Version 4 for GET and HEAD requests to S3. A URL is signed as it is written, so it must come
/// from object_url(), and its query must be escaped and sorted, with lower-case names. Times are in seconds
/// since 1970.
namespace shoal::sources {

using SignedHeaders = std::map<std::string, std::string>;  ///< by lower-case name

/// Returns the signature in hex.
/// @param time    as in x-amz-date
/// @param target  the path and the query
std::string signature_v4(const S3Store& store, const std::string& time, const std::string& method,
                         std::string_view target, const SignedHeaders& headers,
                         std::string_view payload_hash);

/// Signs the URL and the headers, whose names must be distinct, in an Authorization header. It also turns
/// redirects off, because libcurl would send the session token to any server.
void sign_request(fetch::HttpRequest& request, const S3Store& store, std::int64_t now);

/// Returns the URL with a signature in its query, with which anyone may read the object.
/// @param url    without a query
/// @param valid  counted from `now`; 1 second to 7 days, the most that the signature allows
std::string presigned_url(const std::string& url, const S3Store& store, std::int64_t now,
                          std::chrono::seconds valid);

}  // namespace shoal::sources
