#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>

namespace shoal::sources {

/// A profile's settings by their lower-case names.
using AwsProfile = std::map<std::string, std::string>;

/// One profile of the two files that AWS's tools share; the credentials file takes precedence. An endpoint
/// that the profile's `services` section gives for S3 becomes `endpoint_url`. Nothing where neither file has
/// the profile. A missing file is empty; throws Error (kFileSystem) for one that cannot be read.
std::optional<AwsProfile> read_aws_profile(const std::string& name, const std::filesystem::path& credentials,
                                           const std::filesystem::path& config);

}  // namespace shoal::sources
