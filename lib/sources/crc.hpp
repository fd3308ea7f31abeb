#pragma once

#include <cstdint>
#include <string_view>

namespace shoal::sources {

/// The CRCs with which S3 checks objects. All are reflected, and start and end with an inversion.
class Crc {
  public:
    enum class Kind : std::uint8_t { kCrc32, kCrc32c, kCrc64Nvme };

    explicit Crc(Kind kind);

    void add(std::string_view bytes);
    [[nodiscard]] std::uint64_t value() const;
    /// Of the value: 4 or 8.
    [[nodiscard]] unsigned bytes() const;

  private:
    struct Tables;
    const Tables* tables_;
    std::uint64_t remainder_;
};

}  // namespace shoal::sources
