#pragma once

#include <optional>
#include <string>

#include "channel/publication.hpp"
#include "client/channels/publish/channel_file.hpp"

namespace shoal::client {

/// What "llm/prod@7" or "llm/prod@latest" names.
struct ReleaseReference {
    std::string channel;      ///< its name or file
    std::int64_t number = 0;  ///< 0: the latest

    /// Returns nothing for text of another form, and for the name of an existing file.
    static std::optional<ReleaseReference> parse(const std::string& text);
    /// The same for an argument that must name a channel, where the suffix is optional.
    static ReleaseReference of_channel(const std::string& text) {
        return parse(text).value_or(ReleaseReference{text});
    }
};

struct NamedRelease {
    channel::Package package;
    std::string label;  ///< "llm/prod@7"
    bool has_no_seed = false;
};

/// Fetches a release from the channel's trackers, and verifies it. The latest one is that of the hosts that
/// no wave has reached. Its manifest names the trackers that are in use now. Throws Error: kNoPeer, kRefused,
/// and kFailed if they do not keep it.
/// @param token  may be empty
NamedRelease fetch_release(const ReleaseReference& reference, const FleetAccess& fleet, const Warn& warn,
                           const std::string& token = {});

/// Returns the manifest of the release that `text` names, or nothing if it is no ReleaseReference.
std::optional<std::string> manifest_named(const std::string& text, const FleetAccess& fleet,
                                          const Warn& warn);

/// Returns the manifest with these trackers instead of its own.
std::string with_trackers(const std::string& manifest, const std::vector<std::string>& urls);

}  // namespace shoal::client
