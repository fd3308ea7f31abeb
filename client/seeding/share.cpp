#include "client/seeding/share.hpp"

#include <ctime>
#include <utility>

#include "client/content/arriving_file.hpp"
#include "client/content/existing_content.hpp"
#include "client/content/source_check.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

/// Manifests from two versions of shoal differ in the name of their creator, which does not count.
bool is_same_torrent(const std::string& one, const std::string& other) {
    try {
        const manifest::Manifest left = manifest::parse_manifest(one, "torrent");
        const manifest::Manifest right = manifest::parse_manifest(other, "torrent");
        return left.info_hash() == right.info_hash() && left.trackers == right.trackers &&
               left.web_seeds == right.web_seeds;
    } catch (const Error&) {
        return false;
    }
}

/// Writes the manifest, unless the same one is there from an earlier run.
void save_torrent(const fs::path& path, const std::string& bytes, bool force) {
    if (!force && is_there(path)) {
        if (is_same_torrent(read_file(path, manifest::kMaxManifestBytes), bytes)) return;
        throw Error(ExitCode::kFileSystem, path.string(), "already exists and is a different torrent",
                    "replace it with --force, or choose another name with -o");
    }
    write_file_atomically(path, bytes, force ? Overwrite::kYes : Overwrite::kNo);
}

}  // namespace

Seed make_share(const ShareOptions& options, Job& job) {
    manifest::CreateOptions create = options.create;
    std::optional<origin::Origin> remote;
    fs::path content;
    if (origin::is_remote(create.content.string())) {
        origin::OriginOptions wanted = options.origin;
        wanted.url = create.content.string();
        remote = origin::open_origin(wanted, static_cast<std::int64_t>(std::time(nullptr)));
        manifest::CreateOptions named;
        named.name = remote->name;
        content = fs::absolute(manifest::choose_name(named));
    } else if (options.origin.presign) {
        throw Error(ExitCode::kUsage, "--presign", "applies only to s3:// URLs",
                    "pass s3://BUCKET/KEY as PATH");
    } else {
        content = create.content = canonical_content(create.content);
    }
    job.facts.name = content.filename().string();
    const fs::path torrent = fs::absolute(options.torrent.value_or(job.facts.name + ".torrent"));
    create.ignore = {torrent};
    manifest::CreatedManifest created;
    if (remote) {
        ArrivingFile file(content, options.force);
        created = origin::create_manifest(create, *remote, job.on_hashed(),
                                          [&](std::string_view bytes) { file.append(bytes); });
        file.deliver();
    } else {
        SourceCheck(options.secrets)
            .run(manifest::walk_content(content, manifest::walk_options(create)), job.warn());
        created = manifest::create_manifest(create, job.on_hashed());
    }
    for (const std::string& warning : created.warnings) job.report.warning(job.facts, warning);
    const manifest::Manifest manifest = manifest::parse_manifest(created.bytes, torrent.string());
    job.facts = facts_of(manifest);
    save_torrent(torrent, created.bytes, options.force);
    job.report.shared(job.facts, torrent, manifest::magnet_link(manifest));
    return {std::move(created.bytes), content};
}

}  // namespace shoal::client
