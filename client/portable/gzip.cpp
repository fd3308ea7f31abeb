#include "client/portable/gzip.hpp"

#include <zlib.h>

#include <climits>
#include <cstdint>
#include <vector>

#include "common/base/error.hpp"
#include "common/posix/parallel_for.hpp"
#include "common/posix/usable_cores.hpp"

namespace shoal::client {
namespace {

constexpr std::size_t kGzipPartBytes = 1 << 20;

/// Raw deflate blocks that end at a byte boundary, so that the next part can follow them.
std::string deflate_part(std::string_view input, bool last) {
    constexpr int kLevel = 4;  // higher levels are much slower, and the hosts of a push wait for it
    constexpr std::size_t kFlushBytes = 16;
    z_stream stream{};
    if (deflateInit2(&stream, kLevel, Z_DEFLATED, -MAX_WBITS, MAX_MEM_LEVEL, Z_DEFAULT_STRATEGY) != Z_OK)
        throw Error(ExitCode::kFailed, "zlib", "cannot start to compress");
    std::string output(deflateBound(&stream, input.size()) + kFlushBytes, '\0');
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(input.data()));
    stream.avail_in = static_cast<uInt>(input.size());
    stream.next_out = reinterpret_cast<Bytef*>(output.data());
    stream.avail_out = static_cast<uInt>(output.size());
    const int result = deflate(&stream, last ? Z_FINISH : Z_SYNC_FLUSH);
    output.resize(stream.total_out);
    output.shrink_to_fit();
    deflateEnd(&stream);
    if (result != (last ? Z_STREAM_END : Z_OK)) throw Error(ExitCode::kFailed, "zlib", "cannot compress");
    return output;
}

}  // namespace

std::string gzip_bytes(std::string_view bytes) {
    std::vector<std::string> parts(bytes.size() / kGzipPartBytes + 1);
    uLong checksum = 0;
    parallel_for(parts.size(), static_cast<std::size_t>(usable_cores()), [&](std::size_t part, std::size_t) {
        if (part == 0) checksum = crc32_z(0, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size());
        parts[part] =
            deflate_part(bytes.substr(part * kGzipPartBytes, kGzipPartBytes), part + 1 == parts.size());
    });

    // RFC 1952: deflate, without a name or a time, from Unix.
    std::string file{'\x1f', '\x8b', Z_DEFLATED, 0, 0, 0, 0, 0, 0, 3};
    for (const std::string& part : parts) file += part;
    for (const std::uint64_t field : {std::uint64_t{checksum}, std::uint64_t{bytes.size()}})
        for (int byte = 0; byte < 4; ++byte) file += static_cast<char>(field >> (byte * CHAR_BIT));
    return file;
}

}  // namespace shoal::client
