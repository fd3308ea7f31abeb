#include "client/commands/channel_latest.hpp"

#include <fmt/format.h>

#include <ctime>
#include <nlohmann/json.hpp>
#include <vector>

#include "channel/bencode_reader.hpp"
#include "channel/ratchet.hpp"
#include "channel/release_manifest.hpp"
#include "client/channels/channel_tracker.hpp"
#include "client/channels/newest_root.hpp"
#include "client/commands/channel.hpp"
#include "client/commands/channel_file.hpp"
#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/bencode_writer.hpp"
#include "common/text/hex.hpp"
#include "common/text/units.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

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

Heard ask_trackers(const channel::Root& root) {
    Heard heard;
    for (const std::string& url : root.trackers) {
        try {
            const ChannelTracker tracker(url);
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
                                        decision.why, "what is current stays");
        }
    }
    if (chosen != nullptr) return *chosen;
    // A refusal tells more than a tracker that is not there.
    for (const Error& failure : heard.failures) {
        if (failure.code() == ExitCode::kRefused) throw Error(failure);
    }
    throw Error(heard.failures.front());
}

void print(const LatestOptions& options, const channel::Publication& publication, bool stale) {
    const channel::Release& release = publication.release.release;
    const channel::Head& head = publication.head.head;
    if (options.json) {
        const auto digits = [](const auto& hash) {
            return hash ? nlohmann::ordered_json(hex(channel::view(*hash))) : nlohmann::ordered_json();
        };
        const nlohmann::ordered_json out{{"channel", release.channel},
                                         {"sequence", head.sequence},
                                         {"release", release.number},
                                         {"info_hash", digits(release.info_hash_v1)},
                                         {"info_hash_v2", digits(release.info_hash_v2)},
                                         {"bytes", release.size},
                                         {"note", release.note},
                                         {"expires", head.expires},
                                         {"stale", stale}};
        fmt::print("{}\n", out.dump(2));
        return;
    }
    fmt::print("release   {}\n", release.number);
    fmt::print("size      {}\n", format_size(static_cast<std::uint64_t>(release.size)));
    if (!release.note.empty()) fmt::print("note      {}\n", release.note);
    fmt::print("expires   {}{}\n", utc(head.expires),
               stale ? " (stale: its publisher has said nothing since)" : "");
}

}  // namespace

void show_latest(const LatestOptions& options) {
    const ChannelFile file = load_channel(options.channel);
    const fs::path state = options.state.value_or(file.path.string() + ".seen");
    std::string written = is_there(state) ? read_file(state, kMostStateBytes) : std::string();
    const Seen seen = read_seen(written, state.string());
    channel::SignedRoot root = file.root;
    if (!seen.root.empty()) {
        channel::SignedRoot newer = channel::read_signed_root(seen.root, state.string());
        if (newer.root.version > root.root.version) root = std::move(newer);
    }
    root = newest_root(std::move(root), print_warning);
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
    Heard heard = ask_trackers(root.root);
    const channel::UnixSeconds now = std::time(nullptr);
    const channel::Publication& publication = choose(heard, ratchet, now);
    // Before anybody acts on the head: a replay must be known as one after a crash too.
    remember();
    if (options.torrent) write_file_atomically(*options.torrent, publication.manifest, Overwrite::kYes);
    print(options, publication, publication.head.head.expires <= now);
}

}  // namespace shoal::client
