#pragma once

#include "client/push/protocol/protocol.hpp"
#include "client/receive/replacement/replacement.hpp"

namespace shoal::client::push {

/// Returns what a push would do to the inspected destination, and writes nothing. Throws the Error that the
/// push would end with if the directory is not writable or has too little space.
Done predict_outcome(Replacement& replacement);

}  // namespace shoal::client::push
