#include "tracker/channels/channel_view.hpp"

#include <algorithm>

#include "common/text/bencode_writer.hpp"
#include "common/text/printable.hpp"
#include "manifest/manifest.hpp"

namespace shoal::tracker {

KeptRelease kept_release(const channel::SignedRelease& release, std::shared_ptr<const std::string> package,
                         std::int64_t at) {
    constexpr std::size_t kMaxNameCharacters = 100;
    std::string name = printable(
        manifest::content_name_of(channel::manifest_in_package(*package), "the release"), kMaxNameCharacters);
    return {release.name(),           at,
            release.release.size,     release.release.note,
            std::move(package),       swarms_of_release(release.release),
            release.release.previous, std::move(name)};
}

std::vector<InfoHash> swarms_of_release(const channel::Release& release) {
    std::vector<InfoHash> info_hashes;
    const auto add = [&](const auto& hash) {
        if (hash)
            info_hashes.push_back(*InfoHash::from_bytes(channel::view(*hash).substr(0, InfoHash::kSize)));
    };
    add(release.info_hash_v1);
    add(release.info_hash_v2);
    return info_hashes;
}

std::shared_ptr<const std::string> ChannelView::root_of(std::int64_t version) const {
    if (version == root_version) return root;
    if (version < 1 || version > root_version) return nullptr;
    const auto back = static_cast<std::size_t>(root_version - version);
    return back > earlier_roots.size() ? nullptr : earlier_roots[earlier_roots.size() - back];
}

std::string ChannelView::publication_start() const {
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_dict();
    out.entry("head", *head);
    return bytes;
}

std::string ChannelView::publication() const {
    return package ? publication_start().append(publication_rest()) : std::string();
}

void ChannelView::show(const channel::Publication& next) {
    if (change && !(change->describes(next.head.head) &&
                    channel::read_head(*head, "the head").head.wave == next.head.head.wave))
        change.reset();
    package = shared_bytes(channel::write_package(next.release, next.manifest));
    for (const KeptRelease& kept : releases)
        if (*kept.package == *package) package = kept.package;
    head = shared_bytes(channel::write_head(next.head));
    release_bytes = shared_bytes(next.release.bytes);
    signature = shared_bytes(channel::write_signature(next.release.signature));
    sequence = next.head.head.sequence;
    head_expires = next.head.head.expires;
    release = next.release.release;
    digest = next.head.head.digest;
    used.add(release.number, sequence);
    wave = next.head.head.wave;
    others = wave ? wave->others : std::nullopt;
    awaited.reset();
    if (wave && wave->share == channel::kBuckets) wave.reset();
}

bool ChannelView::record(const channel::Change& next, std::string_view bytes) {
    if (!head || !next.describes(channel::read_head(*head, "the head").head) ||
        (change && !next.is_later_than(*change)))
        return false;
    change = std::make_shared<const RecordedChange>(RecordedChange{next, std::string(bytes)});
    used.add(next.replaces, 0);  // it may have been published while this tracker was down
    return true;
}

void ChannelView::withdraw_publication() {
    change.reset();
    package = head = nullptr;
    head_expires = 0;
    release = {};
    wave.reset();
    others.reset();
}

std::vector<channel::Sha256> ChannelView::needed_beside() const {
    std::vector<channel::Sha256> needed;
    if (others) needed.push_back(others->digest);
    if (release.previous) needed.push_back(*release.previous);
    return needed;
}

std::optional<channel::Sha256> ChannelView::missing_release() const {
    if (awaited) return awaited->head.digest;
    for (const channel::Sha256& needed : needed_beside())
        if (std::ranges::none_of(releases,
                                 [&](const KeptRelease& kept) { return kept.name.digest == needed; }))
            return needed;
    return std::nullopt;
}

}  // namespace shoal::tracker
