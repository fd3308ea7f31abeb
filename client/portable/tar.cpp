#include "client/portable/tar.hpp"

#include <fmt/format.h>
#include <tar.h>

#include <cstddef>
#include <utility>

#include "common/base/error.hpp"

namespace shoal::client {
namespace {

constexpr std::size_t kTarBlockBytes = 512;

/// The positions of a header's fields. The owner's names, the link target and the prefix stay empty.
enum TarField : std::size_t {
    kName = 0,
    kMode = 100,
    kOwner = 108,
    kGroup = 116,
    kSize = 124,
    kTime = 136,
    kChecksum = 148,
    kType = 156,
    kMagic = 257,
    kVersion = 263
};

}  // namespace

void TarWriter::add_directory(std::string_view name) {
    add(std::string(name) + '/', DIRTYPE, 0755, {});
}

void TarWriter::add_file(std::string_view name, std::string_view content, bool executable) {
    add(name, REGTYPE, executable ? 0755 : 0644, content);
}

std::string TarWriter::finish() && {
    bytes_.append(2 * kTarBlockBytes, '\0');
    return std::move(bytes_);
}

void TarWriter::add(std::string_view name, char type, unsigned mode, std::string_view content) {
    constexpr int kYear2000 = 946684800;  // tar warns about 1970 when it unpacks
    if (name.size() > kMode - kName)
        throw Error(ExitCode::kFailed, name, "the name is too long for a portable archive");
    std::string header(kTarBlockBytes, '\0');
    const auto set = [&](TarField field, std::string_view text) { header.replace(field, text.size(), text); };
    set(kName, name);
    set(kMode, fmt::format("{:07o}", mode));
    set(kOwner, "0000000");
    set(kGroup, "0000000");
    set(kSize, fmt::format("{:011o}", content.size()));
    set(kTime, fmt::format("{:011o}", kYear2000));
    set(kType, {&type, 1});
    set(kMagic, TMAGIC);
    set(kVersion, TVERSION);
    // The checksum counts its own field as spaces.
    set(kChecksum, std::string(kType - kChecksum, ' '));
    unsigned checksum = 0;
    for (const char byte : header) checksum += static_cast<unsigned char>(byte);
    set(kChecksum, fmt::format("{:06o}", checksum) + '\0');

    bytes_.append(header).append(content);
    bytes_.append((kTarBlockBytes - content.size() % kTarBlockBytes) % kTarBlockBytes, '\0');
}

}  // namespace shoal::client
