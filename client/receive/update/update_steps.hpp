#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "client/receive/update/update_plan.hpp"

namespace shoal::client {

/// One change of a name. The letters are stored.
struct UpdateStep {
    enum class Kind : char {
        kTakeOut = 't',   ///< the stand-in takes the name of this directory
        kOutgoing = 'o',  ///< the entry moves to the old version
        kIncoming = 'i',  ///< the staged entry takes this path, and what it replaces moves to the old version
        kPutBack = 'p',   ///< the directory gets its name back
        kCopy = 'c',      ///< the staged copy of an unchanged entry moves to the old version
    };
    Kind kind;
    std::string path;
    std::uint64_t inode = 0;  ///< of the directory for kTakeOut, and of the staged entry for kIncoming

    bool operator==(const UpdateStep&) const = default;
};

/// Puts the renames of a plan in order, and reads the inodes and the names of the copies.
std::vector<UpdateStep> order_steps(const UpdatePlan& plan, const std::filesystem::path& staged,
                                    const std::filesystem::path& live);

/// The line "shoal update 1", then for each step "LETTER INODE PATH" and a NUL.
std::string encode_steps(const std::vector<UpdateStep>& steps);
/// Returns no steps for another format.
std::vector<UpdateStep> decode_steps(std::string_view bytes);

}  // namespace shoal::client
