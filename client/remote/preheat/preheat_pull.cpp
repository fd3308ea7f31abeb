#include "client/remote/preheat/preheat_pull.hpp"

#include "client/remote/mirror_calls.hpp"
#include "common/posix/parallel_for.hpp"
#include "sources/hub_source.hpp"

namespace shoal::remote {
namespace {

/// Runs a few pulls at a time. After a failure it starts no more, and throws that failure.
void pull_each(std::size_t count, const std::function<void(std::size_t)>& pull) {
    constexpr std::size_t kParallelPulls = 4;
    parallel_for(count, kParallelPulls, [&](std::size_t i, std::size_t) { pull(i); });
}

BlobSizes pull_image(const std::string& mirror, const PreheatPull& pull,
                     const std::function<bool()>& stopped) {
    const ImageReference image = parse_image(pull.reference);
    RegistryClient registry(
        {pull.reference, mirror, pull.upstream + "/" + image.repository, pull.credentials, stopped});
    BlobSizes blobs = image_blobs(registry, image.version, pull.platforms);
    const std::vector<BlobSizes::value_type> list(blobs.begin(), blobs.end());
    pull_each(list.size(), [&](std::size_t i) {
        RegistryClient own = registry;
        own.read_blob(list[i].first);
    });
    return blobs;
}

BlobSizes pull_model(const std::string& mirror, const PreheatPull& pull,
                     const std::function<bool()>& stopped) {
    sources::HubSource source(pull.reference, mirror + "/" + pull.upstream, pull.credentials);
    manifest::WalkOptions everything;
    everything.filter.hidden = true;
    const std::vector<manifest::WalkedFile> files = source.list(everything, stopped).files;
    pull_each(files.size(), [&](std::size_t i) {
        source.read(
            files[i], 0, files[i].size, [](std::string_view) {}, stopped);
    });
    BlobSizes blobs;
    for (const manifest::WalkedFile& file : files) {
        const bool lfs = source.digest(file).kind == sources::FileDigest::Kind::kSha256;
        blobs[(lfs ? "sha256:" : "git-sha1:") + file.version] = file.size;
    }
    return blobs;
}

}  // namespace

BlobSizes pull_through(const std::string& address, const PreheatPull& pull,
                       const std::function<bool()>& stopped) {
    return (pull.reference.starts_with("hf://") ? pull_model : pull_image)(mirror_url(address), pull,
                                                                           stopped);
}

}  // namespace shoal::remote
