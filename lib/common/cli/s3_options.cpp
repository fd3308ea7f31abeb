#include "common/cli/s3_options.hpp"

#include <CLI/CLI.hpp>

#include "common/cli/options.hpp"

namespace shoal {

constexpr const char* kStoreGroup = "Object store";

void add_s3_options(CLI::App& command, S3Options& options) {
    command
        .add_option("--s3-endpoint", options.endpoint,
                    "Endpoint for s3:// URLs [AWS_ENDPOINT_URL, the AWS profile, or Amazon S3]")
        ->type_name("URL")
        ->group(kStoreGroup);
    command
        .add_option("--s3-region", options.region,
                    "Region of the bucket [AWS_REGION, the AWS profile, or us-east-1]")
        ->type_name("NAME")
        ->group(kStoreGroup);
    command
        .add_flag("--s3-requester-pays", options.requester_pays,
                  "Accept the charges of a bucket whose readers pay for their downloads")
        ->group(kStoreGroup);
}

void add_md5_option(CLI::App& command, S3Options& options) {
    command
        .add_flag(
            "--s3-no-md5", options.no_md5,
            "Do not check downloads against their ETags, for a store whose ETags only look like MD5 digests")
        ->group(kStoreGroup);
}

void add_presign_option(CLI::App& command, S3Options& options) {
    add_duration(command, "--presign", options.presign,
                 "Use a signed URL as the web seed; anyone with the torrent can read the S3 object for this "
                 "long (at most 7d)")
        ->group(kStoreGroup);
}

}  // namespace shoal
