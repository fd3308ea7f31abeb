#include "client/receive/exact_delivery.hpp"

#include <algorithm>
#include <cerrno>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/hard_links.hpp"
#include "client/content/rewritten_files.hpp"
#include "client/content/verified_note.hpp"
#include "client/receive/empty_directory.hpp"
#include "client/receive/replacement/version_switch.hpp"
#include "client/receive/staging/finish_tree.hpp"
#include "client/receive/staging/mount_points.hpp"
#include "client/receive/update/directories.hpp"
#include "common/base/log.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

/// Returns whether all pieces of the files of `part` match.
bool are_proven(const manifest::Manifest& manifest, const manifest::Manifest& part, const fs::path& root,
                const DeliveryMethod::Inspection& inspection) {
    const std::vector<bool> whole =
        whole_files(manifest, good_pieces(inspection.manifest_bytes, manifest, root, inspection.progress));
    const std::vector<std::string> paths = paths_of(part);
    const manifest::PathSet wanted(paths.begin(), paths.end());
    bool proven = true;
    for_each_file(manifest, [&](std::uint32_t number, const manifest::FileEntry& file) {
        proven = proven && (whole.at(number) || !wanted.contains(file.path));
    });
    return proven;
}

VersionSwitch::Rules switch_rules(const DestinationRecord& record, bool whole,
                                  const DeliveryOptions& options) {
    VersionSwitch::Rules rules{.is_part = !whole, .name = options.unlisted_beside};
    if (!options.unlisted_beside.empty()) rules.extra = ExtraFiles::kMove;
    if (!whole || !record.may_replace() || record.is_repair()) rules.extra = ExtraFiles::kKeep;
    rules.keep_old = record.may_replace() && (options.keep_old || record.keep_old);
    rules.keeps_replaced = !record.may_replace() || (record.is_repair() && !options.is_undisturbed);
    if (whole) rules.superseded = options.superseded;
    return rules;
}

/// Throws if the switch replaces something without permission, and logs the changes of a repair.
void check_switch(const DestinationRecord& record, const fs::path& root, const VersionSwitch& change,
                  bool whole) {
    if (!record.may_replace() && !is_empty_directory(root) && (whole || !change.replaced().empty()))
        throw file_error(text_below(root, whole ? "" : *change.replaced().begin()), EEXIST);
    if (!record.is_repair()) return;
    for (const std::string& file : change.replaced())
        if (!fs::is_directory(fs::symlink_status(path_below(root, file))))
            log::warning("replacing a file that differs from the torrent's",
                         {{"path", path_below(root, file).string()}});
    for (const std::string& file : change.plan().outgoing)
        log::warning("deleting what only the replaced torrent lists", {{"path", (root / file).string()}});
}

}  // namespace

manifest::Manifest incoming_files(const manifest::Manifest& manifest, const DestinationRecord& record) {
    return part_of(manifest, [&](std::uint32_t file, const auto&) {
        return record.wants(file) && !record.is_placed(file);
    });
}

std::vector<std::string> paths_of(const manifest::Manifest& manifest) {
    std::vector<std::string> paths;
    paths.reserve(manifest.files.size());
    for (const manifest::FileEntry& file : manifest.files) paths.push_back(file.path);
    return paths;
}

bool replaces_directory(const manifest::Manifest& manifest, const DestinationRecord& record) {
    std::error_code missing;
    return record.may_replace() && !manifest.single_file &&
           fs::is_directory(fs::symlink_status(fs::path(record.folder) / record.name, missing));
}

fs::path ExactDelivery::path() const {
    return fs::path(record_.folder) / record_.name;
}

DeliveryMethod::Finding ExactDelivery::inspect(const Manifest& manifest, const Inspection& inspection) {
    using manifest::Match;
    const fs::path root = path();
    const auto compare = [&](const Manifest& part, Match match) -> std::string {
        try {
            return difference(inspection.manifest_bytes, part, root, match, inspection.progress);
        } catch (const Error& failure) {
            // A new download is the remedy for a file with a bad sector.
            if (record_.may_replace() && failure.error_number() == EIO) return failure.what();
            throw;
        }
    };
    if (record_.wants_all() || !fs::is_directory(fs::symlink_status(root))) {
        std::string differs =
            tree_difference(manifest, root, record_.may_replace() ? Match::kExact : Match::kTree);
        const bool trust_note = inspection.trust_note || inspection.after_waiting;
        if (!differs.empty() || (trust_note && is_noted_verified(manifest, root)))
            return {differs.empty(), differs};
        // A replacement needs no description of all that differs.
        if (record_.may_replace() &&
            !find_rewritten_files(inspection.manifest_bytes, manifest, root, {}, inspection.progress)
                 .paths.empty())
            return {false, "a file was rewritten"};
        differs = compare(manifest, Match::kBytes);
        return {differs.empty(), differs};
    }
    std::vector<std::int8_t> absent = record_.file_choices;
    const Manifest present = part_of(manifest, [&](std::uint32_t number, const manifest::FileEntry& file) {
        return is_there(root / file.path) && std::exchange(absent.at(number), kUnwanted) != kUnwanted;
    });
    if (present.files.empty()) return {};
    std::string differs =
        record_.may_replace() ? tree_difference(present, root, Match::kTree) : compare(present, Match::kTree);
    // compare() accepts bytes that share a piece with a missing or unwanted file, which is no reason to skip
    // a replacement.
    if (differs.empty() && record_.may_replace() && !are_proven(manifest, present, root, inspection))
        differs = "some files differ, or cannot be verified";
    if (!differs.empty()) return {false, differs};
    if (std::ranges::max(absent) == kUnwanted) return {true};
    record_.file_choices = std::move(absent);
    return {};
}

void ExactDelivery::require_replaceable(bool everything) const {
    require_no_mount(path(), everything && record_.wants_all());
}

manifest::Manifest ExactDelivery::wanted(const Manifest& manifest) const {
    return part_of(manifest, [this](std::uint32_t file, const auto&) { return record_.wants(file); });
}

const std::vector<bool>& ExactDelivery::pieces_in_place() const {
    static const std::vector<bool> none;
    return none;
}

std::uint64_t ExactDelivery::missing_space(const Manifest& manifest, const fs::path& staged) const {
    return client::missing_space(wanted(manifest), staged);
}

bool ExactDelivery::deliver(const Manifest& manifest, StagingFolder& staging,
                            const DeliveryOptions& options) {
    const bool whole = record_.is_staged() && record_.wants_all();
    const Manifest files = incoming_files(manifest, record_);
    const std::vector<std::string> part = whole ? std::vector<std::string>() : paths_of(files);
    const fs::path staged = staging.content(record_.name);
    const fs::path root = path();
    finish_tree(files, staged, whole ? manifest::Match::kExact : manifest::Match::kTree);
    std::optional<VersionSwitch> change;
    if (is_there(root)) {
        UnchangedFiles found;
        if (options.unchanged == nullptr && replaces_directory(manifest, record_))
            found = find_unchanged_files(files, staged, root, options.progress);
        const UnchangedFiles& unchanged = options.unchanged != nullptr ? *options.unchanged : found;
        const auto is_unchanged = [&](const std::string& file, const EntryStatus& status) {
            const auto compared = unchanged.find(file);
            return status.stamp.size == 0 ||
                   (compared != unchanged.end() && compared->second == content_stamp(text_below(root, file)));
        };
        change.emplace(root, staged, files, switch_rules(record_, whole, options), is_unchanged,
                       options.progress);
        check_switch(record_, root, *change, whole);
    }
    const auto stays = [&](const std::string& entry) { return change && !change->plan().replaces(entry); };
    if (change) {
        restrict_private(files, staged);
        restrict_private(files, root, stays);
    }
    if (options.sync) staging.sync(stays("") ? root : fs::path());
    ContentWatch verified(files, staged);
    verified.move_to(root, stays);
    if (options.before_rename) options.before_rename();
    if (change) {
        staging.deliver(record_.name, part, change->plan(), [&] { change->run(); });
        change->finish();
    } else {
        staging.deliver(record_.name, part, options.durable);
    }
    if (whole && options.note_verified) note_verified(manifest, root, verified);
    if (options.after_rename) options.after_rename(std::move(verified));
    return true;
}

}  // namespace shoal::client
