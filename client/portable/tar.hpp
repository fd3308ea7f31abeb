#pragma once

#include <string>
#include <string_view>

namespace shoal::client {

/// Writes a POSIX ustar file. All members belong to root and have the same time, so the result depends only
/// on the calls. A name of more than 100 bytes throws Error.
class TarWriter {
  public:
    void reserve(std::size_t bytes) { bytes_.reserve(bytes); }
    void add_directory(std::string_view name);
    void add_file(std::string_view name, std::string_view content, bool executable);
    [[nodiscard]] std::string finish() &&;

  private:
    void add(std::string_view name, char type, unsigned mode, std::string_view content);

    std::string bytes_;
};

}  // namespace shoal::client
