#include "client/receive/exact_delivery.hpp"

#include <algorithm>
#include <cerrno>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/rewritten_files.hpp"
#include "client/content/verified_note.hpp"
#include "client/receive/staging/finish_tree.hpp"
#include "client/receive/staging/mount_points.hpp"
#include "client/receive/update/access.hpp"
#include "client/receive/update/directories.hpp"
#include "client/receive/update/repair.hpp"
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
    const fs::path staged = staging.content(record_.name);
    finish_tree(files, staged, whole ? manifest::Match::kExact : manifest::Match::kTree);
    OldContent old = options.keep_old || record_.keep_old ? OldContent::kKeep : OldContent::kRemove;
    if (!record_.may_replace()) old = OldContent::kRefuse;

    UnchangedFiles unchanged;
    if (replaces_directory(manifest, record_))
        unchanged = options.unchanged != nullptr
                        ? *options.unchanged
                        : find_unchanged_files(files, staged, path(), options.progress);
    UpdatePlan plan = plan_update({""}, {});
    std::optional<RepairPlan> repair;
    if (record_.is_repair() && is_there(path())) {
        repair = whole ? plan_repair(staged, path(), unchanged, options.superseded)
                       : plan_file_repair(staged, path(), unchanged, paths_of(files));
        if (!options.is_undisturbed && old != OldContent::kKeep)
            repair->keep_replaced(path(), options.superseded);
    } else if (whole && !options.unlisted_beside.empty() && replaces_directory(manifest, record_)) {
        repair = plan_exact_repair(staged, path(), unchanged);
    }
    if (whole && old != OldContent::kRefuse && is_there(path())) {
        plan = repair ? repair->update : plan_exact_update(staged, path(), unchanged);
        plan.keeps_old = old == OldContent::kKeep;
        for (const std::string& file : adopt_access(staged, path(), plan.incoming))
            log::warning("cannot give a file its group, so its permissions are reduced",
                         {{"path", path_below(path(), file).string()}});
        restrict_private(files, staged);
        restrict_private(files, path(), [&](const std::string& entry) { return !plan.replaces(entry); });
    }
    if (options.sync) staging.sync(whole && plan.replaces("") ? fs::path() : path());
    ContentWatch verified(files, staged);
    verified.move_to(path(), [&](const std::string& file) {
        return whole ? !plan.replaces(file)
                     : unchanged.contains(file) && can_stay(staged, path(), file, unchanged);
    });
    if (options.before_rename) options.before_rename();
    if (repair) {
        if (record_.is_repair()) staging.keep_stray_files(record_.name);
        begin_repair(*repair, path(), options.unlisted_beside.empty() ? path() : options.unlisted_beside,
                     staging.next_extra());
    }
    if (!whole)
        staging.deliver_files(record_.name, paths_of(files), old, unchanged, [&] {
            restrict_private(files, staged);
            restrict_private(files, path());
        });
    else if (plan.replaces(""))
        staging.deliver(record_.name, old, options.durable);
    else
        staging.update(record_.name, plan);
    if (whole && options.note_verified) note_verified(manifest, path(), verified);
    if (options.after_rename) options.after_rename(std::move(verified));
    return true;
}

}  // namespace shoal::client
