#include "channel/publication.hpp"

#include <fmt/format.h>

#include "channel/bencode_reader.hpp"
#include "channel/release_manifest.hpp"
#include "common/base/error.hpp"
#include "common/text/bencode_writer.hpp"

namespace shoal::channel {
namespace {

constexpr std::string_view kBundleType = "shoal.bundle";

/// The keys that a publication and a package end with.
void write_release_part(BencodeWriter& out, const SignedRelease& release, std::string_view manifest) {
    out.entry("manifest", manifest);
    out.entry("release", release.bytes);
    out.entry("signature", write_signature(release.signature));
    out.end();
}

/// To the end of the bytes.
Package read_release_part(BencodeReader& in, const Root& root, std::size_t most_manifest,
                          std::string_view source) {
    Package out;
    out.manifest = in.string_of("manifest", most_manifest);
    const std::string_view release = in.string_of("release", kMaxReleaseBytes);
    const std::string_view signature = in.string_of("signature", kMostSignatureBytes);
    in.end();
    in.finish();
    out.release = read_signed_release(release, signature, root, source);
    if (write_signature(out.release.signature) != signature)
        in.fail("the signature is not in canonical form");
    return out;
}

}  // namespace

std::string write_publication(const Publication& publication) {
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    out.entry("head", write_head(publication.head));
    write_release_part(out, publication.release, publication.manifest);
    return bytes;
}

Publication read_publication(std::string_view bytes, const Root& root, std::size_t most_manifest,
                             std::string_view source) {
    BencodeReader in(bytes, std::string(source));
    in.begin_dict();
    const SignedHead head = read_head(in.string_of("head", kMaxHeadBytes), source);
    if (const std::string problem = head_problem(head, root); !problem.empty())
        throw Error(ExitCode::kRefused, source, problem,
                    "sign it with a publisher key that is listed in the channel's root");
    Package package = read_release_part(in, root, most_manifest, source);
    if (head.head.newest() != package.release.name())
        throw Error(ExitCode::kRefused, source, "the head refers to a different release", "publish again");
    if (head.head.info_hash && !head.head.staged() &&
        head.head.info_hash != package.release.release.info_hash_v1)
        throw Error(ExitCode::kRefused, source, "the head refers to a different torrent", "publish again");
    return {head, std::move(package.release), std::move(package.manifest)};
}

std::string write_package(const SignedRelease& release, std::string_view manifest) {
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    write_release_part(out, release, manifest);
    return bytes;
}

Package read_package(std::string_view bytes, const Root& root, std::size_t most_manifest,
                     std::string_view source, ChunkIndexIs index) {
    BencodeReader in(bytes, std::string(source));
    in.begin_dict();
    Package package = read_release_part(in, root, most_manifest, source);
    if (const std::string problem = manifest_problem(package.release.release, package.manifest, index);
        !problem.empty())
        throw Error(ExitCode::kRefused, source, problem, "try another tracker");
    return package;
}

std::string_view manifest_in_package(std::string_view package) {
    BencodeReader in(package, "the release");
    in.begin_dict();
    return in.string_of("manifest", package.size());
}

std::string write_bundle(const Bundle& bundle) {
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    if (!bundle.earlier_roots.empty()) out.list_entry("earlier roots", bundle.earlier_roots);
    out.entry("publication", bundle.publication);
    out.entry("root", bundle.root);
    out.entry("type", kBundleType);
    out.end();
    return bytes;
}

Bundle read_bundle(std::string_view bytes, std::size_t most_manifest, std::string_view source) {
    BencodeReader in(bytes, std::string(source));
    constexpr std::size_t kMostOthers = std::size_t{16} << 10;  // head, release and signature
    Bundle bundle;
    in.begin_dict();
    if (in.optional_key("earlier roots")) {
        in.begin_list();
        while (!in.at_end()) {
            if (bundle.earlier_roots.size() == kMostEarlierRoots) in.fail("the bundle has too many roots");
            bundle.earlier_roots.emplace_back(in.string(kMaxChannelFileBytes));
        }
        in.end();
    }
    in.refuse_newer_format();
    bundle.publication = in.string_of("publication", most_manifest + kMostOthers);
    bundle.root = in.string_of("root", kMaxChannelFileBytes);
    if (in.string_of("type", kBundleType.size()) != kBundleType) in.fail("not a channel bundle");
    in.end();
    in.finish();
    return bundle;
}

}  // namespace shoal::channel
