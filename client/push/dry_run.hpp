#pragma once

#include <string>

#include "client/push/protocol.hpp"
#include "client/receive/replacement.hpp"
#include "manifest/create.hpp"

namespace shoal::client::push {

/// Returns what a push would do to the destination, and writes nothing. Throws the Error that the push would
/// end with if the directory is not writable or has too little space.
Done predict_outcome(const std::string& manifest_bytes, Replacement& replacement,
                     const manifest::CreateProgressFunction& progress);

}  // namespace shoal::client::push
