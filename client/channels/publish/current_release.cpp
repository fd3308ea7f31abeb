#include "client/channels/publish/current_release.hpp"

#include <fmt/format.h>

#include <ctime>
#include <vector>

#include "channel/bencode_reader.hpp"
#include "channel/channel_name.hpp"
#include "channel/ratchet.hpp"
#include "channel/release_manifest.hpp"
#include "client/channels/publish/publisher_files.hpp"
#include "client/channels/tracker_api/channel_trackers.hpp"
#include "client/channels/tracker_api/newest_root.hpp"
#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/bencode_writer.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostStateBytes = std::size_t{1} << 20;

/// What NAME.channel.seen holds.
struct Seen {
    std::string ratchet;
    std::string root;  ///< a `.channel` file; empty: none that is newer than the channel's own
};

Seen read_seen(const std::string& bytes, const std::string& source) {
    channel::BencodeReader in(bytes, source);
    Seen seen;
    if (bytes.empty()) return seen;
    in.begin_dict();
    if (!in.optional_key("ratchet")) return {bytes, {}};
    seen.ratchet = in.string(kMostStateBytes);
    seen.root = in.string_of("root", channel::kMaxChannelFileBytes);
    in.end();
    in.finish();
    return seen;
}

std::string write_seen(const Seen& seen) {
    if (seen.root.empty()) return seen.ratchet;
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    out.entry("ratchet", seen.ratchet);
    out.entry("root", seen.root);
    out.end();
    return bytes;
}

/// What came from the trackers, and why the others gave nothing.
struct Heard {
    std::vector<channel::Publication> publications;
    std::vector<Error> failures;
};

Heard ask_trackers(const channel::Root& root, const FleetAccess& fleet) {
    Heard heard;
    for (const std::string& url : fleet.channel_trackers(root.trackers)) {
        try {
            const ChannelTracker tracker(url, fleet, root);
            const std::string bytes = tracker.publication(root.name);
            if (bytes.empty())
                throw Error(ExitCode::kFailed, tracker.url(),
                            fmt::format("'{}' has no release yet", root.name),
                            "publish one with 'shoal publish'");
            channel::Publication publication =
                channel::read_publication(bytes, root, kMaxManifestOfRelease, tracker.url());
            if (const std::string problem =
                    channel::manifest_problem(publication.release.release, publication.manifest);
                !problem.empty())
                throw Error(ExitCode::kRefused, tracker.url(), problem, "ask another tracker");
            heard.publications.push_back(std::move(publication));
        } catch (const Error& failure) {
            heard.failures.push_back(failure);
        }
    }
    return heard;
}

/// The one with the highest sequence that may be believed; the ratchet has then turned to it.
const channel::Publication& choose(Heard& heard, channel::Ratchet& ratchet, channel::UnixSeconds now) {
    const channel::Publication* chosen = nullptr;
    for (const channel::Publication& publication : heard.publications) {
        const channel::Decision decision = ratchet.offer(publication.head, now);
        if (decision.verdict == channel::Verdict::kNew || decision.verdict == channel::Verdict::kKnown) {
            chosen = &publication;
        } else {
            heard.failures.emplace_back(ExitCode::kRefused,
                                        fmt::format("release {}", publication.release.release.number),
                                        decision.why, "the current release is unchanged");
        }
    }
    if (chosen != nullptr) return *chosen;
    // A refusal tells more than a tracker that is not there.
    for (const Error& failure : heard.failures) {
        if (failure.code() == ExitCode::kRefused) throw Error(failure);
    }
    throw Error(heard.failures.front());
}

}  // namespace

channel::Publication latest_release(const std::string& name_or_file, const FleetAccess& fleet,
                                    const std::optional<fs::path>& state_file, const Warn& warn) {
    const ChannelFile file = load_channel(name_or_file, fleet);
    const fs::path state = state_file.value_or(PublisherFiles{file.path}.seen());
    std::string written = is_there(state) ? read_file(state, kMostStateBytes) : std::string();
    const Seen seen = read_seen(written, state.string());
    channel::SignedRoot root = file.root;
    if (!seen.root.empty()) {
        channel::SignedRoot newer = channel::read_signed_root(seen.root, state.string());
        if (newer.root.version > root.root.version) root = std::move(newer);
    }
    root = newest_root(std::move(root), fleet, warn);
    channel::Ratchet ratchet(root.root, seen.ratchet, state.string());
    const bool later = root.root.version > file.root.root.version;
    const auto remember = [&] {
        std::string now =
            write_seen({ratchet.write(), later ? channel::write_signed_root(root) : std::string()});
        if (now == written) return;
        write_file_atomically(state, now, Overwrite::kYes);
        written = std::move(now);
    };
    // Whatever comes of the release: a key that a root has revoked stays revoked.
    if (later) remember();
    Heard heard = ask_trackers(root.root, fleet);
    const channel::Publication& publication = choose(heard, ratchet, std::time(nullptr));
    // Before anybody acts on the head: a replay must be known as one after a crash too.
    remember();
    return publication;
}

Exported export_channel(const std::string& name_or_file, const FleetAccess& fleet, const fs::path& output,
                        const std::string& token, const Warn& warn) {
    const ChannelFile file = load_newest_channel(name_or_file, fleet, warn);
    const channel::Root& root = file.root.root;
    const ChannelTrackers trackers(root, fleet, token, warn);
    const auto current = trackers.current();
    if (!current)
        throw Error(ExitCode::kFailed, root.name, "has no release yet", "publish one with 'shoal publish'");
    const fs::path to = output.empty()
                            ? fs::path(channel::channel_file_name(root.name)).replace_extension(".bundle")
                            : output;
    write_file_atomically(
        to,
        channel::write_bundle({channel::write_signed_root(file.root), channel::write_publication(*current),
                               trackers.earlier_roots()}),
        Overwrite::kYes);
    return {current->head.head, to};
}

}  // namespace shoal::client
