#pragma once

#include <random>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.hpp"

/// The readers that get bytes from strangers, for a fuzzer.
namespace shoal::fuzz {

/// One reader with the promises that must hold for any bytes. What breaks one ends the process.
struct Reader {
    std::string name;
    bool (*read)(std::string_view bytes);   ///< false: it refuses them
    std::vector<std::string> (*samples)();  ///< bytes that it takes, to begin from
    /// One change of `bytes` that their format allows, some with a part of `other`; null: blind ones do.
    std::string (*change)(const std::string& bytes, const std::string& other, std::mt19937& random) = nullptr;
};

/// An Error is how a reader refuses bytes; anything else that it throws is a find.
template <typename Read>
bool takes(const Read& read) {
    try {
        read();
        return true;
    } catch (const Error&) {
        return false;
    }
}

/// Ends the process with `promise` on standard error, unless it holds.
void require(bool holds, std::string_view promise);

std::vector<Reader> answer_readers();
std::vector<Reader> channel_readers();
std::vector<Reader> daemon_readers();
std::vector<Reader> file_readers();
std::vector<Reader> fleet_readers();
std::vector<Reader> manifest_readers();
std::vector<Reader> peer_readers();
std::vector<Reader> push_readers();
std::vector<Reader> torrent_readers();
std::vector<Reader> tracker_readers();
/// Those above.
std::vector<Reader> all_readers();
/// They talk to a real session over loopback.
std::vector<Reader> session_readers();

}  // namespace shoal::fuzz
