#pragma once

#include "client/remote/daemons.hpp"
#include "client/remote/mirror_calls.hpp"

/// What `shoal mirror` prints. The JSON is a list with one object for each daemon that answered.
namespace shoal::client {

void show_mirrors(const remote::Replies<remote::MirrorState>& replies, bool json);
void show_removals(const remote::Replies<remote::MirrorRemoval>& replies, bool json);

}  // namespace shoal::client
