#include "client/send/hash_file.hpp"

#include <algorithm>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <utility>

#include "client/content/record_frame.hpp"
#include "common/posix/file_io.hpp"
#include "manifest/manifest.hpp"

namespace shoal::client {

nlohmann::json read_hash_file(const std::filesystem::path& file, std::string_view title) {
    return RecordFrame{title, RecordFrame::Checksum::kHex}.decode(
        read_file(file, manifest::kMaxManifestBytes));
}

void write_hash_file(const std::filesystem::path& file, std::string_view title, const nlohmann::json& body) {
    write_file_atomically(file, RecordFrame{title, RecordFrame::Checksum::kHex}.encode(body),
                          Overwrite::kYes);
}

nlohmann::json pieces_to_json(const std::vector<hashing::Sha1Digest>& pieces) {
    std::vector<std::uint8_t> bytes;
    for (const hashing::Sha1Digest& piece : pieces) bytes.insert(bytes.end(), piece.begin(), piece.end());
    return nlohmann::json::binary(std::move(bytes));
}

std::vector<hashing::Sha1Digest> pieces_from_json(const nlohmann::json& value) {
    const auto& bytes = value.get_binary();
    std::vector<hashing::Sha1Digest> pieces(bytes.size() / sizeof(hashing::Sha1Digest));
    for (std::size_t piece = 0; piece < pieces.size(); ++piece)
        std::copy_n(&bytes[piece * sizeof(hashing::Sha1Digest)], pieces[piece].size(), pieces[piece].begin());
    return pieces;
}

nlohmann::json index_to_json(const chunks::ChunkIndex& index) {
    const std::string bytes = index.chunks.empty() ? "" : chunks::write_chunk_index(index);
    return nlohmann::json::binary(std::vector<std::uint8_t>(bytes.begin(), bytes.end()));
}

chunks::ChunkIndex index_from_json(const nlohmann::json& value) {
    const auto& bytes = value.get_binary();
    if (bytes.empty()) return {};
    auto index = chunks::read_chunk_index(std::string(bytes.begin(), bytes.end()));
    if (!index) throw std::runtime_error("the chunk index is invalid");
    return std::move(*index);
}

}  // namespace shoal::client
