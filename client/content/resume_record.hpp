#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/posix/file_stamp.hpp"

namespace shoal::client {

/// How far an unfinished download came, as kept beside its content.
struct ResumeRecord {
    std::vector<bool> have;   ///< one element a piece
    std::string swarm_state;  ///< see ResumeDataReady
    /// One for each file of the manifest, taken when all that `have` claims was in the files.
    std::vector<std::optional<FileStamp>> stamps;
    /// As in TorrentSpec. With another choice the files hold other parts of the pieces.
    std::vector<std::int8_t> file_choices;

    // Version 1 lacks these.
    bool stopped = false;  ///< nothing was written afterwards
    /// The stamps prove that the files are unchanged only until the machine restarts. Empty: they never do.
    std::string boot{};
    std::vector<bool> unchecked{};  ///< pieces of `have` that were still to be read again; may be empty

    // Only a push sets these, because its next run may bring other content.
    std::string layout{};     ///< a digest of the piece size, and the files' paths and sizes
    std::string hashes{};     ///< the SHA-1 of each stored piece, or the placeholder of a draft
    std::string source{};     ///< a digest of the source's modes and times
    std::string info_hash{};  ///< to which `swarm_state` belongs; empty for a draft
};

/// Framed by a SHA-256, so that a record that was cut or damaged is not believed.
std::string encode_resume_record(const ResumeRecord& record);
/// Returns nothing for a record that is damaged or has a later version.
std::optional<ResumeRecord> decode_resume_record(std::string_view bytes);

}  // namespace shoal::client
