#include "manifest/each/blob_maker.hpp"

#include <utility>

#include "common/base/replaceable_error.hpp"
#include "common/posix/file_io.hpp"
#include "hashing/piece_hasher.hpp"
#include "manifest/create_options.hpp"
#include "manifest/manifest.hpp"

namespace shoal::each {
namespace {

Finished begin(const Blob& blob) {
    Finished out;
    out.result.name = blob.name;
    out.result.size = blob.size;
    out.stamp = blob.stamp;
    return out;
}

void fail(Finished& out, const Error& error) {
    out.result.outcome = Outcome::kFailed;
    out.result.manifest.clear();
    out.result.error = error;
}

}  // namespace

bool BlobMaker::is_small(const Blob& blob) const {
    return blob.single_file && !blob.trouble && !blob.executable &&
           options_.create.format == manifest::Format::kV1 &&
           blob.size <= manifest::choose_piece_size(options_.create);
}

void BlobMaker::make_small(std::span<const Blob> blobs, SmallFiles& files, std::vector<Finished>& out) const {
    const std::vector<SmallFiles::Hashed>& hashed = files.hash(blobs);
    manifest::CreateOptions create = options_.create;
    hashing::PieceHashes hashes;
    for (std::size_t i = 0; i < blobs.size(); ++i) {
        Finished& finished = out.emplace_back(begin(blobs[i]));
        try {
            if (hashed[i].trouble) throw *hashed[i].trouble;
            create.name = blobs[i].name;
            hashes.sha1.assign(1, hashed[i].sha1);
            put(blobs[i], manifest::create_manifest_from_hashes(create, blobs[i].size, hashes), finished);
        } catch (const Error& error) {
            fail(finished, error);
        }
    }
}

Finished BlobMaker::make(const Blob& blob, unsigned threads,
                         const manifest::CreateProgressFunction& progress) const {
    Finished out = begin(blob);
    try {
        if (blob.trouble) throw *blob.trouble;
        manifest::CreateOptions create = options_.create;
        create.content = blob.path;
        if (blob.whole) create.include.clear();
        create.threads = threads;
        put(blob, manifest::create_manifest(create, progress), out);
    } catch (const Error& error) {
        if (error.code() == ExitCode::kInterrupted) throw;
        fail(out, error);
    }
    return out;
}

void BlobMaker::put(const Blob& blob, manifest::CreatedManifest created, Finished& out) const {
    const std::string name = blob.name + ".torrent";
    out.result.manifest = folder_.path_of(name);
    out.result.info_hash_v1 = std::move(created.info_hash_v1);
    out.result.info_hash_v2 = std::move(created.info_hash_v2);
    out.result.warnings = std::move(created.warnings);
    out.result.outcome = Outcome::kCreated;
    if (const auto there = folder_.was_empty() ? std::nullopt : folder_.look(name)) {
        const bool same = there->size == created.bytes.size() &&
                          read_file(out.result.manifest, manifest::kMaxManifestBytes) == created.bytes;
        out.result.outcome = same ? Outcome::kUnchanged : Outcome::kReplaced;
        if (same) return;
        if (!options_.force && !is_ours_(name)) throw replaceable_error(out.result.manifest);
    }
    out.staged = folder_.stage(name, created.bytes, out.result.outcome == Outcome::kReplaced);
}

}  // namespace shoal::each
