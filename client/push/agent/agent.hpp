#pragma once

namespace shoal::client::push {

/// The host's side of a push: downloads what the origin describes on standard input, and serves it until that
/// input ends. Failures are reported to the origin. An incomplete download stays in its staging directory.
void run_agent();

}  // namespace shoal::client::push
