#pragma once

#include <filesystem>
#include <string>

#include "client/push/protocol.hpp"
#include "manifest/create.hpp"

namespace shoal::client::push {

/// Returns what a push would do to `destination`, and writes nothing. Throws the Error that the push would
/// end with if the directory is not writable or has too little space.
Done predict_outcome(const std::string& manifest_bytes, const std::filesystem::path& destination,
                     const manifest::CreateProgressFunction& progress);

}  // namespace shoal::client::push
