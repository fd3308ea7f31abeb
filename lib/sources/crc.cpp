#include "sources/crc.hpp"

#include <endian.h>

#include <array>
#include <cstring>

namespace shoal::sources {

/// For eight bytes at a step. Boost.CRC takes one, which is slower than a fast link, and zlib has only
/// CRC-32.
struct Crc::Tables {
    /// @param polynomial  reflected
    Tables(std::uint64_t polynomial, unsigned width)
        : bytes(width), ones(~std::uint64_t{0} >> (64 - 8 * width)) {
        for (std::size_t byte = 0; byte < 256; ++byte) {
            std::uint64_t remainder = byte;
            for (auto& table : after) {
                for (int bit = 0; bit < 8; ++bit)
                    remainder = (remainder >> 1) ^ ((remainder & 1) * polynomial);
                table[byte] = remainder;
            }
        }
    }

    unsigned bytes;
    std::uint64_t ones;
    std::array<std::array<std::uint64_t, 256>, 8> after{};  ///< [n][byte]: its remainder after n zero bytes
};

Crc::Crc(Kind kind) {
    static const std::array<Tables, 3> tables{{{0xEDB88320, 4}, {0x82F63B78, 4}, {0x9A6C9329AC4BC9B5, 8}}};
    tables_ = &tables.at(static_cast<std::size_t>(kind));
    remainder_ = tables_->ones;
}

void Crc::add(std::string_view bytes) {
    const auto& after = tables_->after;
    std::uint64_t remainder = remainder_;
    for (std::uint64_t word = 0; bytes.size() >= sizeof word; bytes.remove_prefix(sizeof word)) {
        std::memcpy(&word, bytes.data(), sizeof word);
        word = le64toh(word) ^ remainder;
        const auto part = [&](unsigned index) { return after[7 - index][(word >> (8 * index)) & 0xFF]; };
        remainder = part(0) ^ part(1) ^ part(2) ^ part(3) ^ part(4) ^ part(5) ^ part(6) ^ part(7);
    }
    for (const char byte : bytes)
        remainder = (remainder >> 8) ^ after[0][(remainder ^ static_cast<unsigned char>(byte)) & 0xFF];
    remainder_ = remainder;
}

std::uint64_t Crc::value() const {
    return remainder_ ^ tables_->ones;
}

unsigned Crc::bytes() const {
    return tables_->bytes;
}

}  // namespace shoal::sources
