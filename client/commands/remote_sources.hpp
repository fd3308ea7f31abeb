#pragma once

#include "client/commands/options.hpp"
#include "client/output/report.hpp"
#include "client/send/remote_content.hpp"

/// What `push`, `share` and `publish` share for a source on a server.
namespace shoal::client {

struct RemoteSourceOptions {
    S3Options s3;
    DownloadCache cache;
};

inline void add_remote_source_options(CLI::App& command, RemoteSourceOptions& options) {
    add_s3_options(command, options.s3);
    add_md5_option(command, options.s3);
    const OptionGroup group(command, "Downloads");
    add_value(command, "--cache-dir", options.cache.directory, "DIR",
              "Where this machine keeps what it downloads from a URL; default: ~/.cache/shoal/downloads")
        ->check(not_empty());
    add_size(command, "--cache-size", options.cache.limit,
             "Delete older downloads beyond this size; the latest one always stays");
}

/// Lists the files that `create` selects. Their copy lacks the others, so its patterns are not checked again.
inline RemoteContent list_remote(std::shared_ptr<sources::ContentSource> source,
                                 manifest::CreateOptions& create, Job& job) {
    job.facts.name = source->name();
    source->rate_limit().set_rate(job.limit_down);
    RemoteContent remote(std::move(source), create,
                         {[&job](const std::string& text) { job.report.tell(text); }, job.warn(),
                          [&job] { return job.stop.requested(); }});
    create.warn_unmatched = false;
    return remote;
}

}  // namespace shoal::client
