#include "client/receive/stored_destination.hpp"

#include "client/content/existing_content.hpp"
#include "client/receive/empty_directory.hpp"
#include "client/receive/replacement/version_switch.hpp"

namespace shoal::client {

bool recover_delivery(Destination& destination, const manifest::Manifest& manifest,
                      const std::function<void()>& save) {
    const DestinationRecord& record = destination.record();
    using enum StagingFolder::Delivery;
    StagingFolder staging = destination.staging_layout();
    const bool staged = record.is_staged();
    if (staged && !is_there(destination.path()) && !is_there(staging.folder()))
        return false;  // as most torrents begin
    if (staging.has_begun_delivery()) resume_switch(destination.path(), &staging);
    const auto delivery = staged || record.is_partial() ? staging.finish_delivery(record.name) : kNone;
    // A delivery that replaces nothing leaves no note.
    std::error_code error;
    const bool moved =
        staged && !record.may_replace() && !std::filesystem::exists(destination.content_path(), error) &&
        std::filesystem::exists(destination.path(), error) && !is_empty_directory(destination.path());
    if (delivery == kOver || moved) {
        if (staged) staging.deliver_rest(record.name);
        destination.commit_recovered(manifest, staging.noted_files());
        save();
        if (staged || !record.awaits_files()) staging.remove_leftovers();
        return true;
    }
    if (staged) return delivery == kBegun;  // some files may have been exchanged
    if (is_there(destination.path())) return false;
    destination.stage();
    save();
    return true;
}

bool reconcile_pieces(Destination& destination, const manifest::Manifest& manifest, manifest::Match match,
                      std::vector<bool>& have, bool was_done, const std::function<bool()>& is_shared) {
    const DestinationRecord& record = destination.record();
    if (!record.is_owned()) return false;
    const std::vector<bool> whole = whole_files(manifest, have);
    const auto placed_are_whole = [&] {
        for (std::size_t file = 0; file < whole.size(); ++file)
            if (record.wants(file) && record.is_placed(file) && !whole[file]) return false;
        return true;
    };
    if (record.is_partial()) {
        destination.stage_missing_files(manifest, std::vector<bool>(whole.size(), true));
    } else if (was_done && !record.file_choices.empty()) {
        // Files that have their sizes at the final path were delivered whole, after the pieces were stored.
        if (!placed_are_whole() && destination.compare_tree(manifest, match).empty()) have.clear();
        if (any_set(have)) destination.stage_missing_files(manifest, whole);
    }
    if (all_set(have)) return true;
    if (any_set(have) && was_done && record.is_partial() && placed_are_whole() && !is_shared())
        return !record.awaits_files();
    if (std::error_code error; std::filesystem::exists(destination.path(), error)) destination.distrust();
    return false;
}

}  // namespace shoal::client
