#include "client/metainfo/magnet.hpp"
#include "client/session/torrent/torrent_params.hpp"
#include "common/text/hex.hpp"
#include "hashing/chunks/chunk_index.hpp"
#include "tests/fuzz/reader.hpp"

namespace shoal::fuzz {
namespace {

bool read_magnet(std::string_view bytes) {
    return takes([&] {
        const std::string link = client::as_magnet(bytes);
        const client::Magnet magnet = client::parse_magnet(link.empty() ? std::string(bytes) : link);
        require(!magnet.info_hash().empty(), "a magnet link without an info-hash");
        client::TorrentSpec spec;
        spec.magnet = link.empty() ? std::string(bytes) : link;
        const lt::info_hash_t hashes = client::torrent_params(spec).info_hashes;
        require(magnet.info_hash() ==
                    (hashes.has_v1() ? hex({hashes.v1.data(), 20}) : hex({hashes.v2.data(), 32})),
                "the session looks for another torrent");
    });
}

bool read_chunk_index(std::string_view bytes) {
    const auto index = chunks::read_chunk_index(bytes);
    if (index)
        require(chunks::read_chunk_index(chunks::write_chunk_index(*index)) == index,
                "a chunk index is another one when it is written and read");
    return index.has_value();
}

}  // namespace

std::vector<Reader> torrent_readers() {
    return {{"magnet", read_magnet,
             [] {
                 return std::vector<std::string>{
                     "magnet:?xt=urn:btih:" + std::string(40, 'a') +
                         "&dn=a%20b&tr=http%3A%2F%2Ft%2F&x.pe=[::1]:1&so=0,2-4",
                     "magnet:?xt=urn:btmh:1220" + std::string(64, 'b') + "&ws=http://w/&dht=h:1",
                     "MFRGGZDFMZTWQ2LKNNWG23TPOBYXE43U"};
             }},
            {"chunk_index", read_chunk_index, [] {
                 chunks::ChunkIndex index;
                 index.sizes = chunks::sizes_for(1 << 20);
                 index.chunks = {{0, 100, {}}, {100, 5, {1}}};
                 return std::vector<std::string>{chunks::write_chunk_index(index)};
             }}};
}

}  // namespace shoal::fuzz
