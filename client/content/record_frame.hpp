#pragma once

#include <stdexcept>
#include <string>
#include <string_view>

#include <nlohmann/json.hpp>

#include "common/base/digest.hpp"

namespace shoal::client {

/// The layout of a stored record: a title, the SHA-256 of the body, and the body in CBOR.
struct RecordFrame {
    enum class Checksum { kBinary, kHex };

    std::string_view title;
    Checksum checksum;

    [[nodiscard]] std::string encode(const nlohmann::json& body) const {
        std::string bytes;
        nlohmann::json::to_cbor(body, bytes);
        return header_of(bytes) + bytes;
    }

    /// Throws std::exception if the record is damaged or has another title.
    [[nodiscard]] nlohmann::json decode(std::string_view record) const {
        const std::string_view body = record.substr(header_of({}).size());
        if (!record.starts_with(header_of(body)))
            throw std::runtime_error("the file is damaged or has another version");
        return nlohmann::json::from_cbor(body.begin(), body.end());
    }

  private:
    [[nodiscard]] std::string header_of(std::string_view body) const {
        if (checksum == Checksum::kHex) return std::string(title) + sha256_hex(body);
        const auto digest = sha256(body);
        return std::string(title) + std::string(digest.begin(), digest.end());
    }
};

}  // namespace shoal::client
