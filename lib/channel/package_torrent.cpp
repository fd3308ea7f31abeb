#include "channel/package_torrent.hpp"

#include <algorithm>
#include <bit>

#include "channel/bencode_reader.hpp"
#include "channel/ed25519.hpp"
#include "common/base/digest.hpp"
#include "common/text/bencode_writer.hpp"
#include "manifest/manifest.hpp"

namespace shoal::channel {
namespace {

constexpr std::uint64_t kMaxPackagePieces = 64;
constexpr std::string_view kPackageName = "package";

std::uint64_t package_piece_size(std::uint64_t size) {
    return std::max<std::uint64_t>(32U << 10, std::bit_ceil(size / kMaxPackagePieces + 1));
}

}  // namespace

PackageTorrent PackageTorrent::of(std::string_view package) {
    PackageTorrent torrent{package.size(), {}};
    const std::uint64_t piece_size = package_piece_size(package.size());
    for (std::size_t at = 0; at < package.size(); at += piece_size)
        torrent.pieces += view(sha1(package.substr(at, piece_size)));
    return torrent;
}

PackageTorrent PackageTorrent::read(std::string_view bytes, std::size_t max_size, std::string_view source) {
    BencodeReader in(bytes, std::string(source));
    in.begin_dict();
    PackageTorrent torrent{static_cast<std::uint64_t>(in.number_of("length")), {}};
    if (torrent.size == 0 || torrent.size > max_size) in.fail("the release is empty or too large");
    in.string_of("name", kPackageName.size());
    in.number_of("piece length");
    torrent.pieces = in.string_of("pieces", kMaxPackagePieces * sizeof(InfoHash));
    const std::uint64_t pieces = (torrent.size - 1) / package_piece_size(torrent.size) + 1;
    if (torrent.pieces.size() != pieces * sizeof(InfoHash) || torrent.info() != bytes)
        in.fail("not the torrent of a release's manifest");
    return torrent;
}

std::string PackageTorrent::info() const {
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    out.entry("length", static_cast<std::int64_t>(size));
    out.entry("name", kPackageName);
    out.entry("piece length", static_cast<std::int64_t>(package_piece_size(size)));
    out.entry("pieces", pieces);
    out.entry("private", 1);
    out.end();
    return bytes;
}

InfoHash PackageTorrent::info_hash() const {
    return sha1(info());
}

std::string without_chunk_index(std::string_view package) {
    BencodeReader in(package, "the release");
    in.begin_dict();
    std::string torrent(in.string_of("manifest", package.size()));
    std::string entry;
    BencodeWriter(entry).entry(manifest::kChunkIndexKey, manifest::chunk_index_of(torrent, "the release"));
    if (const std::size_t at = torrent.find(entry); at != std::string::npos) torrent.erase(at, entry.size());
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    out.entry("manifest", torrent);
    out.raw(package.substr(in.position()));
    return bytes;
}

}  // namespace shoal::channel
