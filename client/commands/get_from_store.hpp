#pragma once

#include "client/output/report.hpp"
#include "common/cli/s3_options.hpp"

namespace shoal::client {

/// `shoal get` of an s3:// or hf:// URL. A later run downloads only the files that differ. Throws Error.
void get_from_store(const std::string& url, const S3Options& s3, const DownloadOptions& options, Job& job);

}  // namespace shoal::client
