#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>

#include "common/net/big_endian.hpp"
#include "common/text/printable.hpp"

/// How records become bytes: numbers big-endian, texts with their length in front. Only for the sources of
/// this folder.
namespace shoal::tracker::shared {

class Writer {
  public:
    /// @param size  bytes that are expected
    explicit Writer(std::size_t size = 0) { out_.reserve(size); }
    template <class Number>
    void number(Number value) {
        append_big_endian(out_, value);
    }
    template <std::size_t N>
    void bytes(const std::array<std::uint8_t, N>& bytes) {
        out_.append(reinterpret_cast<const char*>(bytes.data()), N);
    }
    /// Of less than 64 KiB.
    void text(std::string_view text) {
        number(static_cast<std::uint16_t>(text.size()));
        out_ += text;
    }
    /// What `write` writes, as one text. A batch has thousands, and needs no memory for each.
    template <class Write>
    void text_of(const Write& write) {
        const std::size_t at = out_.size();
        number(std::uint16_t{0});
        write(*this);
        const std::size_t size = out_.size() - at - sizeof(std::uint16_t);
        out_[at] = static_cast<char>(size >> 8);
        out_[at + 1] = static_cast<char>(size & 0xff);
    }
    std::string take() { return std::move(out_); }

  private:
    std::string out_;
};

/// False, for ever, once it was asked for more than there is.
class Reader {
  public:
    explicit Reader(std::string_view bytes) : rest_(bytes) {}

    template <class Number>
    Number number() {
        const std::string_view found = take(sizeof(Number));
        return found.empty() ? Number{0} : read_big_endian<Number>(found);
    }
    template <std::size_t N>
    void bytes(std::array<std::uint8_t, N>& out) {
        if (const std::string_view found = take(N); found.size() == N)
            std::memcpy(out.data(), found.data(), N);
    }
    std::string_view text() { return take(number<std::uint16_t>()); }
    [[nodiscard]] bool good() const { return good_; }
    [[nodiscard]] bool at_end() const { return rest_.empty(); }

  private:
    std::string_view take(std::size_t size) {
        if (!good_ || rest_.size() < size) {
            good_ = false;
            return {};
        }
        const std::string_view found = rest_.substr(0, size);
        rest_.remove_prefix(size);
        return found;
    }

    std::string_view rest_;
    bool good_ = true;
};

/// UTF-8 of at most so many bytes, without control characters.
inline bool is_line(std::string_view text, std::size_t most) {
    if (text.size() > most) return false;
    while (!text.empty()) {
        const std::uint32_t point = take_code_point(text);
        if (point == kNoCodePoint || point < 0x20 || point == 0x7f) return false;
    }
    return true;
}

}  // namespace shoal::tracker::shared
