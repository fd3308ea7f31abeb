#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::client {

/// A binary message from the origin of a push to a host, between the lines of
/// client/push/protocol/protocol.hpp. It avoids the cost of Base64, and a Relay reads it without a JSON
/// parser.
///
/// It is encoded as the byte 1, which no line contains, the kind, the number, the count of bytes, the bytes,
/// and a line break for launchers that buffer lines.
struct Frame {
    enum class Kind : char {
        kText = 0,      ///< no frame, but bytes between frames
        kListen = 'l',  ///< starts an agent's relay
        kBegin = 'b',   ///< the size and the token of the next payload
        kSource = 's',  ///< the port and the address of the relay from which to fetch the rest of it
        kData = 'd',    ///< an offset and bytes of it, in place of a source
        kEnd = 'e',     ///< the origin has seen that it is complete; see SealedMessage for the fields
        kTunnel = 't'   ///< the id of a tunnel, and bytes for it
    };
    Kind kind = Kind::kText;
    std::uint64_t number = 0;
    std::string bytes{};
};

/// Numbers are big-endian.
inline constexpr std::size_t kFrameNumberBytes = 8;

std::string encode_frame(const Frame& frame);

/// Splits a stream into frames and the text between them.
class FrameReader {
  public:
    /// Returns what `bytes` completes.
    std::vector<Frame> add(std::string_view bytes);

  private:
    std::string unread_;
};

}  // namespace shoal::client
