#include "common/cli/s3_options.hpp"

#include <CLI/CLI.hpp>

#include "common/cli/options.hpp"

namespace shoal {

void add_s3_options(CLI::App& command, S3Options& options) {
    const char* const group = "Object store";
    command
        .add_option("--s3-endpoint", options.endpoint,
                    "Endpoint for s3:// URLs [AWS_ENDPOINT_URL, the AWS profile, or Amazon S3]")
        ->type_name("URL")
        ->group(group);
    command
        .add_option("--s3-region", options.region,
                    "Region of the bucket [AWS_REGION, the AWS profile, or us-east-1]")
        ->type_name("NAME")
        ->group(group);
    add_duration(command, "--presign", options.presign,
                 "Use a signed URL as the web seed; anyone with the torrent can read the S3 object for this "
                 "long (at most 7d)")
        ->group(group);
}

}  // namespace shoal
