#include "client/receive/transfer.hpp"

#include <utility>

namespace shoal::client {

manifest::Manifest Transfer::validate(const MetadataReceived& metadata, const std::string& label) {
    manifest::parse_info(metadata.info, label);
    return manifest::parse_manifest(metadata.manifest, label);
}

std::vector<bool> Transfer::start_from(ReusedContent reused) {
    destination_.set_linked(std::move(reused.linked));
    blocks_ = std::move(reused.held.blocks);
    return std::move(reused.held.pieces);
}

void Transfer::join(Swarm& swarm, TorrentSpec spec, const manifest::Manifest* manifest) {
    const DestinationRecord& record = destination_.record();
    swarm_ = &swarm;
    if (is_joined() && manifest != nullptr) {
        if (!manifest->single_file) swarm.remove_web_seeds(id_);
        if (!record.wants_all()) swarm.choose_files(id_, record.file_choices);
        return swarm.approve(id_);
    }
    const bool staged = record.is_staged() && destination_.has_staging() && !destination_.reads_in_place();
    spec.folder = staged ? destination_.staging().session_folder().string() : record.folder;
    if (manifest != nullptr) {
        if (!staged && destination_.path() == record.folder) spec.folder = destination_.path().parent_path();
        spec.manifest = asked_at_once(*manifest, spec.manifest);
        if (const std::string name = destination_.path().filename(); !staged && name != manifest->name)
            spec.name = name;
        spec.paths = destination_.staged_paths(*manifest);
        spec.file_choices = record.file_choices;
        if (blocks_) spec.blocks = *blocks_;
    }
    id_ = swarm.add(spec);
}

void Transfer::leave(bool delete_content) {
    blocks_.reset();
    web_seeds_.reset();
    flushes_ = 0;
    if (is_joined()) swarm_->remove(std::exchange(id_, 0), delete_content);
}

void Transfer::start_web_seeds(webseed::WebSeedWatch& watch, const std::string& manifest_bytes,
                               const manifest::Manifest& manifest, WebSeeds::OnFailure on_failure,
                               WebSeeds::TimePoint now) {
    if (manifest.web_seeds.empty()) return;
    web_seeds_ = std::make_unique<WebSeeds>(
        id_, watch,
        WebSeeds::Actions{std::bind_front(&Swarm::remove_web_seeds, swarm_, id_),
                          std::bind_front(&Swarm::add_web_seed, swarm_, id_),
                          std::bind_front(&Swarm::remove_web_seed, swarm_, id_), std::move(on_failure)});
    web_seeds_->begin(manifest.web_seeds, manifest.single_file, manifest_bytes, now);
}

void Transfer::ask_for_peers(ReannounceRule::Duration without_progress, bool trackers_failed) {
    if (reannounce_.should_announce(without_progress, trackers_failed)) swarm_->reannounce(id_);
}

bool Transfer::piece_rejected(std::uint32_t piece) {
    if (blocks_ && blocks_->contains(piece)) return true;
    if (web_seeds_) web_seeds_->piece_rejected(piece);
    return false;
}

void Transfer::flush() {
    expect_flush();
    swarm_->flush(id_);
}

}  // namespace shoal::client
