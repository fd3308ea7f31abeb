#include "tests/fuzz/reader.hpp"

#include <utility>

namespace shoal::fuzz {

std::vector<Reader> all_readers() {
    std::vector<Reader> all;
    for (auto* const some : {answer_readers, channel_readers, daemon_readers, file_readers, fleet_readers,
                             manifest_readers, peer_readers, push_readers, torrent_readers, tracker_readers})
        for (Reader& reader : some()) all.push_back(std::move(reader));
    return all;
}

}  // namespace shoal::fuzz
