#pragma once

#include <filesystem>
#include <nlohmann/json.hpp>
#include <string_view>
#include <vector>

#include "hashing/algorithm.hpp"
#include "hashing/chunks/chunk_index.hpp"

/// An origin's files of hashes have a title line with their version, the SHA-256 of their body in hex, and
/// the body in CBOR. The functions throw std::exception, also for a file that is damaged or has another
/// title.
namespace shoal::client {

nlohmann::json read_hash_file(const std::filesystem::path& file, std::string_view title);
void write_hash_file(const std::filesystem::path& file, std::string_view title, const nlohmann::json& body);

nlohmann::json pieces_to_json(const std::vector<hashing::Sha1Digest>& pieces);
std::vector<hashing::Sha1Digest> pieces_from_json(const nlohmann::json& value);
/// An index without chunks loses its sizes.
nlohmann::json index_to_json(const chunks::ChunkIndex& index);
chunks::ChunkIndex index_from_json(const nlohmann::json& value);

}  // namespace shoal::client
