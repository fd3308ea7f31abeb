#pragma once

#include <string>
#include <string_view>

/// Rules for the address of a file on a web server.
namespace shoal::sources {

/// Removes the query parameters that differ between two signed links to one file, as S3, CloudFront, Google,
/// Azure and Alibaba make them. A URL without a signature stays as it is.
std::string without_signature(const std::string& url);

/// Whether a file of this name may well be a web page.
bool is_page_name(std::string_view name);

/// Whether a file that begins with these bytes is an HTML document.
bool is_page_text(std::string_view beginning);

}  // namespace shoal::sources
