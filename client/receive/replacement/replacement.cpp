#include "client/receive/replacement/replacement.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/file_copy.hpp"
#include "client/content/private_directory.hpp"
#include "client/content/verified_note.hpp"
#include "client/receive/replacement/abandoned_staging.hpp"
#include "client/receive/replacement/attributes.hpp"
#include "client/receive/replacement/destination_checks.hpp"
#include "client/receive/replacement/replacement_plan.hpp"
#include "client/receive/staging/finish_tree.hpp"
#include "client/receive/staging/flush_watch.hpp"
#include "client/receive/staging/mount_points.hpp"
#include "client/receive/update/access.hpp"
#include "client/receive/update/directories.hpp"
#include "common/base/error.hpp"
#include "common/posix/for_each_index.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/text/units.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

Replacement::Replacement(Place place, manifest::Manifest manifest, std::string_view attributes,
                         ReplacementRules rules, bool keep_old, Listener listener)
    : place_(std::move(place)),
      destination_(place_.root()),
      manifest_(std::move(manifest)),
      listing_(list_tree(manifest_)),
      existing_(destination_, manifest_, listing_),
      rules_(std::move(rules)),
      keep_old_(keep_old),
      stages_everything_(keep_old),
      existed_(is_there(destination_)),
      listener_(std::move(listener)) {
    refuse_likely_mistake(destination_, listing_, rules_);
    decode_attributes(attributes, listing_);
    // The host has to read the content to serve it and to update it.
    for (auto& [path, entry] : listing_) entry.mode |= entry.type == S_IFDIR ? S_IRUSR | S_IXUSR : S_IRUSR;
    ListingCursor cursor(listing_);
    for (manifest::FileEntry& file : manifest_.files)
        if (!file.pad)
            file.executable =
                (cursor.find(manifest_.single_file ? std::string_view() : file.path)->mode & S_IXUSR) != 0;
}

void Replacement::step() const {
    listener_.step();
    for (const ProgressMarker& marker : markers_) marker.touch_if_due();
}

void Replacement::clean_up(std::string_view manifest_bytes) {
    markers_.clear();
    if (WorkDirectory work(place_); work.exists() && work.try_lock())
        work.recover([this] { step(); }, listener_.warn);
    manifest::Manifest staged;
    staged.name = manifest_.name;
    staged.total_size = manifest_.total_size;
    staged.info_hash_v1 = staging_hash_;
    remove_abandoned_staging(place_.directory, staged, manifest_bytes);
}

void Replacement::survey(ScannedEntry scan) {
    const fs::path record = push_record_of(place_);
    record_ = is_untrusted(record) ? FileSet() : FileSet::load(record);
    record_.set_source(rules_.source);
    existed_ = existed_ || (!place_.fill && scan.status().mode != 0);
    survey_ = {};
    survey_ = survey_tree(place_, std::move(scan), listing_, rules_, record_, [this] { step(); });
    // Other repositories use these files too, so they keep their attributes.
    for (const std::string& path : survey_.shared_blobs) {
        ListedEntry& entry = listing_.at(path);
        const EntryStatus& blob = survey_.present[entry.number].value();
        entry.mode = blob.mode & kSentModeBits;
        entry.modified_ns = blob.stamp.modified_ns;
    }
}

void Replacement::compare(const std::string& manifest_bytes, const manifest::CreateProgressFunction& progress,
                          std::optional<ScannedEntry> scan) {
    reuses_ = true;
    survey(scan ? std::move(*scan) : ScannedEntry(destination_));
    // A single file has no record beside it.
    const auto trusted = [this](const std::string& digest) {
        return !rules_.checksum && (manifest_.single_file ? is_noted_verified(manifest_, destination_)
                                                          : record_.contains_digest(digest));
    };
    existing_.compare(manifest_bytes, survey_.present, trusted, progress);
    const std::vector<bool> staying = find_staying();
    existing_.leave_in_place(
        [&](const ListedEntry& entry) { return !stages_everything_ && staying[entry.number]; });
}

void Replacement::stage_everything(const Inspection& inspection) {
    stages_everything_ = true;
    compare(inspection.manifest_bytes, inspection.progress);
}

bool Replacement::is_up_to_date() const {
    return survey_.moved.empty() && survey_.deleted.empty() &&
           std::ranges::all_of(listing_, [this](const auto& one) { return existing_.is_right(one.second); });
}

std::string Replacement::describe_difference() const {
    std::string differs = tree_difference(manifest_, destination_, manifest::Match::kListed);
    const auto wrong =
        existing_.part([this](const auto&, const auto& entry) { return !existing_.is_right(entry); }).files;
    if (differs.empty() && wrong.size() == 1) differs = wrong.front().path + " has different content";
    if (differs.empty() && !wrong.empty())
        differs = fmt::format("some of {} files have different content, at or after {}", wrong.size(),
                              wrong.front().path);
    const auto describe = [&](const std::vector<std::string>& paths, std::string_view action) {
        if (paths.empty()) return;
        differs += fmt::format("{}{} would be {}, first {}", differs.empty() ? "" : "; ",
                               count_of(paths.size(), "extra path"),
                               keep_old_ ? "kept with the old version" : action,
                               paths.front().empty() ? destination_.filename().string() : paths.front());
    };
    describe(survey_.deleted, "deleted");
    describe(survey_.moved, "moved aside");
    return differs;
}

void Replacement::require_replaceable(bool) const {
    require_no_mount(destination_, true, [this](std::string_view path) {
        return path.empty() ? place_.fill : is_at_or_below(path, survey_.kept);
    });
    if (!manifest_.single_file && ::access((destination_ / ".").c_str(), W_OK) == 0 &&
        ::access(place_.directory.c_str(), W_OK) != 0) {
        const std::string reason = std::generic_category().message(errno);
        throw Error(ExitCode::kFileSystem, place_.directory.string(), reason,
                    fmt::format("to write only inside {0}, use --fill --to {0}", destination_.string()));
    }
}

manifest::Manifest Replacement::wanted(const Manifest&) const {
    return existing_.part([this](const auto& file, const auto& entry) {
        return file.size > 0 && !existing_.is_in_place(entry);
    });
}

std::optional<std::vector<std::string>> Replacement::reusable_files() const {
    if (!reuses_) return std::vector<std::string>();
    std::vector<std::string> files = survey_.reusable;
    for (const auto& [path, entry] : listing_)
        if (entry.type == S_IFREG && survey_.present[entry.number] && !existing_.is_in_place(entry))
            files.push_back(path);
    return files;
}

std::uint64_t Replacement::reusable_bytes() const {
    std::uint64_t bytes = survey_.reusable_bytes;
    for (const auto& [path, entry] : listing_)
        if (const auto& status = survey_.present[entry.number];
            entry.type == S_IFREG && status && !existing_.is_in_place(entry))
            bytes += status->stamp.size;
    return bytes;
}

std::uint64_t Replacement::missing_space(const Manifest& manifest, const fs::path& staged) const {
    const std::uint64_t copies = client::missing_space(wanted(manifest), staged);
    return existing_.missing_bytes() < copies && supports_reflinks(place_.directory)
               ? existing_.missing_bytes()
               : copies;
}

void Replacement::limit_modes_of_merged_directories() {
    if (rules_.chosen_modes) return;
    bool warned = false;
    for (const std::string& path : survey_.merged) {
        const auto entry = listing_.find(path);
        const auto status = link_status(path_below(destination_, path));
        if (entry == listing_.end() || !status || !needs_attributes(*status, entry->second)) continue;
        const mode_t limited =
            (entry->second.mode & (status->st_mode | S_IRWXU | S_ISVTX)) | (status->st_mode & S_ISVTX);
        if (limited != entry->second.mode && !std::exchange(warned, true))
            listener_.warn(fmt::format(
                "{} holds files of the host, so its mode is {:o} instead of {:o}: use --chmod to change it",
                path_below(destination_, path).string(), limited, entry->second.mode));
        entry->second.mode = limited;
    }
}

bool Replacement::needs_attributes(const EntryStatus& status, const ListedEntry& wanted) const {
    return !(place_.fill && wanted.number == 0) && !has_attributes(status, wanted);
}

std::vector<bool> Replacement::find_staying() const {
    std::vector<bool> staying(listing_.size());
    std::set<std::string_view> replaced_directories;
    for (const auto& [path, entry] : listing_) {
        const auto& status = survey_.present[entry.number];
        bool stays = existing_.is_right(entry) && !replaced_directories.contains(parent_of(path));
        if (entry.type == S_IFDIR) {
            stays = stays &&
                    (survey_.merged.contains(path) || may_keep_directory(text_below(destination_, path)));
            if (!stays) replaced_directories.insert(path);
        } else if (stays && needs_attributes(*status, entry)) {
            stays = may_change_in_place(*status, entry);
        }
        staying[entry.number] = stays;
    }
    return staying;
}

bool Replacement::apply(const std::string& path, const struct stat& status, const ListedEntry& wanted) {
    if (!needs_attributes(status, wanted)) return true;
    const int reason = set_attributes(path, status, wanted);
    if (reason != 0 && !warned_about_attributes_.exchange(true))
        listener_.warn(fmt::format("cannot set all permissions and times of {}: {}", destination_.string(),
                                   std::generic_category().message(reason)));
    return reason == 0;
}

bool Replacement::apply_in_place(const std::string& path, const ListedEntry& wanted) {
    std::optional<EntryStatus>& known = survey_.present[wanted.number];
    if (!known || !needs_attributes(*known, wanted)) return false;
    step();
    const fs::path on_disk = path_below(destination_, path);
    const auto before = link_status(on_disk);
    if (!before || (before->st_mode & S_IFMT) != wanted.type) return false;
    // The new times would hide a write since the file was compared.
    if (wanted.type == S_IFREG && known->stamp != FileStamp::of(*before)) existing_.set_right(wanted, false);
    const bool applied = apply(on_disk, *before, wanted);
    known = link_status(on_disk).value_or(*before);
    return applied;
}

void Replacement::restrict_access(const UpdatePlan& plan) {
    for (const auto& [path, entry] : listing_) {
        const auto& status = survey_.present[entry.number];
        if (!status || (status->mode & ~entry.mode & (S_IRWXG | S_IRWXO)) == 0 || plan.replaces(path))
            continue;
        apply_in_place(path, {entry.type, (entry.mode | S_IRWXU | S_ISVTX) & status->mode,
                              status->stamp.modified_ns, entry.number});
    }
}

void Replacement::refresh(const std::string& path, const ListedEntry& entry) {
    step();
    std::optional<EntryStatus>& known = survey_.present[entry.number];
    const auto now = link_status(path_below(destination_, path));
    const bool same =
        now && known &&
        (entry.type == S_IFDIR ? S_ISDIR(now->st_mode) : known->stamp.is_same_version(FileStamp::of(*now)));
    existing_.set_right(entry, same && (entry.type == S_IFDIR || existing_.is_right(entry)));
    known = same ? now : std::nullopt;
}

TreeChanges Replacement::predict() {
    limit_modes_of_merged_directories();
    TreeChanges changes;
    if (!keep_old_) changes = {survey_.moved.size(), {}, survey_.deleted.size(), 0};
    if (is_up_to_date())
        for (const auto& [path, entry] : listing_)
            if (needs_attributes(*survey_.present[entry.number], entry)) ++changes.attributes;
    return changes;
}

DeliveryMethod::Finding Replacement::inspect(const Manifest& manifest, const Inspection& inspection) {
    manifest_.info_hash_v1 = manifest.info_hash_v1;  // the constructor may have had a draft
    if (inspection.after_waiting) compare(inspection.manifest_bytes, inspection.progress);
    if (!is_up_to_date()) return {false, "it is another version"};
    warn_about_immovable();
    changes_.attributes = predict().attributes;
    if (changes_.attributes > 0) {
        // A file must be private before the directory that protected it is opened.
        restrict_access({});
        for (const auto& [path, entry] : listing_)
            if (needs_attributes(*survey_.present[entry.number], entry) && !apply_in_place(path, entry) &&
                changes_.attributes > 0)
                --changes_.attributes;
    }
    WorkDirectory work(place_);
    update_record(work, inspection.manifest_bytes);
    return {true};
}

void Replacement::flush_in_place() const {
    const std::jthread watch = watch_flush(destination_, listener_.step);
    flush_existing(destination_);
}

void Replacement::warn_about_immovable() const {
    if (survey_.immovable.empty()) return;
    listener_.warn(fmt::format("left {} of another user in place, first {}",
                               count_of(survey_.immovable.size(), "extra directory"),
                               (destination_ / survey_.immovable.front()).string()));
}

bool Replacement::delete_in_place() {
    if (keep_old_ ||
        !std::ranges::all_of(listing_, [this](const auto& one) { return existing_.is_right(one.second); }))
        return false;
    const std::uint64_t before = changes_.deleted;
    for (const std::string& path : survey_.deleted) {
        step();
        const fs::path entry = destination_ / path;
        const WritableDirectory writable(entry.parent_path());
        const auto status = link_status(entry);
        if (status && survey_.disposable.contains(path, *status) && ::remove(entry.c_str()) == 0)
            ++changes_.deleted;
    }
    return changes_.deleted > before;
}

void Replacement::update_record(WorkDirectory& work, std::string_view manifest_bytes) const {
    if (manifest_.single_file) {
        // The watch starts before the comparison, so that a write after it voids the note.
        const ContentWatch verified(manifest_, destination_);
        const auto now = link_status(destination_);
        if (now && existing_.is_right(listing_.at("")) &&
            survey_.present.front()->stamp == FileStamp::of(*now) &&
            !is_noted_verified(manifest_, destination_))
            note_verified(manifest_, destination_, verified);
        return;
    }
    FileSet record;
    record.set_source(rules_.source);
    if (!survey_.kept.empty())
        record.add_if(record_, [this](std::string_view path) {
            return is_at_or_below(path, survey_.kept) ||
                   (survey_.merged.contains(path) && !listing_.contains(path));
        });
    for (const auto& [path, entry] : listing_)
        if (existing_.is_right(entry)) record.add(path, *survey_.present[entry.number]);
    existing_.add_digests(manifest_bytes, survey_.present, record);
    try {
        if (record != record_ && work.try_lock()) work.save_record(record);
    } catch (const Error& error) {
        listener_.warn(std::string("cannot record which files were pushed: ") + error.what());
    }
}

void Replacement::prepare(const StagingFolder& staging) const {
    const auto directory = link_status(staging.folder());
    if (const auto exposed = directory ? first_path_exposed_by(directory->st_mode, listing_) : std::nullopt)
        throw Error(ExitCode::kFileSystem, path_below(destination_, *exposed).string(),
                    "is private, but this file system does not store permissions",
                    "choose another --to, or let everyone read it with --chmod a+rX");
    // A run that ended during its delivery has set the final modes, and version 0.3.0 has linked files of the
    // destination.
    const fs::path staged = staging.content(manifest_.name);
    if (!is_there(staged)) return;
    for (const auto& [path, entry] : listing_) {
        step();
        const fs::path file = path_below(staged, path);
        const auto status = link_status(file);
        if (!status || S_ISLNK(status->st_mode)) continue;
        if (S_ISREG(status->st_mode) && status->st_nlink > 1)
            delete_recursively(file);
        else if ((status->st_mode & S_IWUSR) == 0)
            change_mode(file, status->st_mode | S_IWUSR);
    }
}

PresentEntries Replacement::complete_staged(const fs::path& staged, const UpdatePlan& plan) {
    // A download of all files can resume from a failed delivery, whose plan may have been another.
    const bool whole = existing_.pieces_in_place().empty();
    const auto is_needed = [&](const std::string& path) { return whole || plan.replaces(path); };
    manifest::Manifest part = existing_.part([&](const auto& file, const auto& entry) {
        return !existing_.is_in_place(entry) && (file.size > 0 || is_needed(file.path));
    });
    for (const manifest::TreeEntry& entry : manifest_.tree_entries)
        if (!entry.link.empty() && is_needed(entry.path)) part.tree_entries.push_back(entry);
    for (const auto& [path, entry] : listing_)
        if (entry.type == S_IFDIR && !path.empty() && is_needed(path))
            part.tree_entries.push_back({path, ""});
    if (!manifest_.single_file) make_directories(staged);
    finish_tree(part, staged, manifest::Match::kExact);
    part = {};

    // A first version has inherited all that from DIR, through the staging directory.
    if (existed_ || place_.fill) {
        const std::vector<std::string> others = adopt_access(staged, destination_, plan.incoming);
        for (const std::string& path : others)
            if (const auto entry = listing_.find(path); entry != listing_.end())
                entry->second.mode = without_group(entry->second.mode);
        if (!others.empty())
            listener_.warn(fmt::format(
                "cannot set the group of {}, first {}, so it has only the permissions of other users",
                count_of(others.size(), "path"), path_below(destination_, others.front()).string()));
    }

    PresentEntries incoming(listing_.size());
    const auto complete = [&](const std::string& path, ListedEntry entry) {
        const std::string on_disk = text_below(staged, path);
        const auto status = link_status(on_disk);
        incoming[entry.number] = status;
        if (entry.type == S_IFDIR) entry.mode |= S_IRWXU;  // so that abandoned staging can be deleted
        if (!status || !plan.replaces(path)) return;
        apply(on_disk, *status, entry);
        incoming[entry.number] = link_status(on_disk);
    };
    std::vector<const TreeListing::value_type*> downloaded;
    for (const auto& one : listing_) {
        if (existing_.is_in_place(one.second)) continue;
        if (one.second.type == S_IFREG) {
            downloaded.push_back(&one);
        } else {
            step();
            complete(one.first, one.second);
        }
    }
    for_each_index(
        downloaded.size(), [&](std::size_t at) { complete(downloaded[at]->first, downloaded[at]->second); },
        [this] { step(); });
    return incoming;
}

void Replacement::move_into_place(const WorkDirectory& work, const StagingFolder& staging,
                                  const UpdatePlan& plan, bool sync) {
    const fs::path staged = staging.content(manifest_.name);
    const PresentEntries incoming = complete_staged(staged, plan);
    FileSet record = record_;
    for (const auto& [path, entry] : listing_)
        if (incoming[entry.number] && plan.replaces(path)) record.add(path, *incoming[entry.number]);
    // The record has both versions, so it is true whether or not the update happens.
    if (!manifest_.single_file) work.save_record(std::exchange(record, {}));
    TreeUpdate update(
        work.begin_delivery(staged, find_disposable(listing_, survey_, incoming, plan, keep_old_), keep_old_),
        plan, [this] { step(); });
    // What stays must be private before files arrive in it, or the directory above it is opened.
    restrict_access(plan);
    if (sync) {
        staging.sync(plan.replaces("") ? fs::path() : destination_, [this] { step(); });
        for (const auto& [path, entry] : listing_) {
            if (entry.type != S_IFREG || !incoming[entry.number] || !plan.replaces(path)) continue;
            const std::string file = text_below(staged, path);
            if (!stamp_of(file).value_or(FileStamp()).is_same_version(incoming[entry.number]->stamp))
                throw changed_during_delivery(file);
        }
    }
    update.run(sync);
    for (const auto& [path, entry] : listing_) {
        if (!incoming[entry.number] || !plan.replaces(path)) continue;
        survey_.present[entry.number] = incoming[entry.number];
        existing_.set_right(entry, true);
    }
}

bool Replacement::deliver(const Manifest& manifest, StagingFolder& staging, const DeliveryOptions& options) {
    manifest_.info_hash_v1 = manifest.info_hash_v1;
    WorkDirectory work(place_);
    ProgressMarker marker = work.progress_marker();
    while (!work.try_lock()) {
        const bool advanced = marker.was_touched();
        if (advanced) staging.progress_marker().touch();
        listener_.wait(advanced);
    }
    markers_ = {marker, staging.progress_marker()};
    const std::jthread watch = options.sync ? watch_flush(staging.folder(), listener_.step) : std::jthread();
    work.recover([this] { step(); }, listener_.warn);
    PresentEntries inspected = std::move(survey_.present);
    survey(ScannedEntry(destination_));
    const auto comparing = [this](const auto&) {
        step();
        return true;
    };
    if (!existing_.compare_with_staged(staging.content(manifest_.name), std::exchange(inspected, {}),
                                       survey_.present, comparing))
        return false;
    require_replaceable(true);
    warn_about_immovable();
    const std::uint64_t deleted = predict().deleted;
    UpdatePlan plan = plan_replacement(listing_, survey_, find_staying());
    plan.keeps_old = keep_old_;
    if (std::ranges::any_of(listing_, [&](const auto& one) {
            return existing_.is_in_place(one.second) && plan.replaces(one.first);
        }))
        return false;
    if (options.before_rename) options.before_rename();
    move_into_place(work, staging, plan, options.sync);
    changes_.deleted += deleted;
    if (const int reason = staging.serve_from(manifest_.name, place_.fill ? "." : place_.name))
        listener_.warn("cannot serve the content to other hosts: " + std::generic_category().message(reason));
    for (const auto& [path, entry] : listing_) {
        if (entry.type == S_IFDIR || plan.changes_ctime_of(path)) refresh(path, entry);
        if (entry.type == S_IFDIR) apply_in_place(path, entry);
    }
    work.store_renames(plan);
    for (const WorkDirectory::Moved& moved : work.finish_deliveries([this] { step(); })) {
        if (moved.is_old_version) continue;
        changes_.moved += moved.entries;
        changes_.moved_to = moved.to;
    }
    for (const auto& [path, entry] : listing_)
        if (entry.type != S_IFDIR) apply_in_place(path, entry);
    update_record(work, options.manifest_bytes);
    return true;
}

}  // namespace shoal::client
