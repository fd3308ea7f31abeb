#include "client/receive/replacement.hpp"

#include <fmt/format.h>

#include <system_error>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/mount_points.hpp"
#include "client/content/private_directory.hpp"
#include "client/content/verified_note.hpp"
#include "client/receive/abandoned_staging.hpp"
#include "client/receive/attributes.hpp"
#include "client/receive/destination_checks.hpp"
#include "client/receive/directories.hpp"
#include "common/base/error.hpp"
#include "common/posix/lost_writes.hpp"
#include "common/text/units.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

Replacement::Replacement(fs::path destination, manifest::Manifest manifest, std::string_view attributes,
                         ReplacementRules rules, bool keep_old, Listener listener)
    : destination_(std::move(destination)),
      manifest_(std::move(manifest)),
      listing_(list_tree(manifest_)),
      has_attributes_(!attributes.empty()),
      rules_(std::move(rules)),
      keep_old_(keep_old),
      listener_(std::move(listener)) {
    if (rules_.extra != ExtraFiles::kDelete) refuse_likely_mistake(destination_, listing_);
    if (!has_attributes_) return;
    decode_attributes(attributes, listing_);
    // The host has to read the content to serve it and to update it.
    for (auto& [path, entry] : listing_) entry.mode |= entry.type == S_IFDIR ? S_IRUSR | S_IXUSR : S_IRUSR;
    for (manifest::FileEntry& file : manifest_.files)
        if (!file.pad)
            file.executable = (listing_.at(manifest_.single_file ? "" : file.path).mode & S_IXUSR) != 0;
}

void Replacement::clean_up() {
    if (WorkDirectory work(destination_); work.exists() && work.try_lock()) finish_earlier_deliveries(work);
    remove_abandoned_staging(destination_.parent_path(), manifest_);
}

void Replacement::finish_earlier_deliveries(const WorkDirectory& work) const {
    for (const WorkDirectory::Moved& moved : work.finish_deliveries(listener_.step))
        listener_.warn(fmt::format("moved {} from an interrupted update to {}",
                                   count_of(moved.entries, "path"), moved.to.string()));
}

void Replacement::survey() {
    const fs::path record = push_record_of(destination_);
    survey_ = {};
    survey_ = survey_tree(destination_, listing_, rules_,
                          is_untrusted(record) ? FileSet() : FileSet::load(record), listener_.step);
}

std::string Replacement::inspect(const std::function<std::string()>& compare_bytes) {
    survey();
    std::string differs = tree_difference(manifest_, destination_, manifest::Match::kListed);
    if (differs.empty() && compare_bytes) differs = compare_bytes();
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

void Replacement::require_replaceable() const {
    require_no_mount(destination_, true,
                     [this](std::string_view path) { return is_at_or_below(path, survey_.kept); });
}

void Replacement::for_each_entry(const fs::path& root, mode_t type, const Visitor& visit) const {
    for (const auto& [path, entry] : listing_) {
        if (type != 0 && entry.type != type) continue;
        listener_.step();
        if (const auto status = link_status(path_below(root, path));
            status && (status->st_mode & S_IFMT) == entry.type)
            visit(path, *status, entry);
    }
}

FileSet Replacement::versions_at(const fs::path& root) const {
    FileSet versions;
    for_each_entry(root, 0,
                   [&](const auto& path, const auto& status, const auto&) { versions.add(path, status); });
    return versions;
}

void Replacement::limit_modes_of_merged_directories() {
    if (!has_attributes_ || rules_.chosen_modes) return;
    bool warned = false;
    for (const std::string& path : survey_.merged) {
        const auto entry = listing_.find(path);
        const auto status = link_status(path_below(destination_, path));
        if (entry == listing_.end() || !status) continue;
        const mode_t limited =
            (entry->second.mode & (status->st_mode | S_IRWXU | S_ISVTX)) | (status->st_mode & S_ISVTX);
        if (limited != entry->second.mode && !std::exchange(warned, true))
            listener_.warn(fmt::format(
                "{} holds files of the host, so its mode is {:o} instead of {:o}: use --chmod to change it",
                path_below(destination_, path).string(), limited, entry->second.mode));
        entry->second.mode = limited;
    }
}

bool Replacement::apply(const fs::path& path, const struct stat& status, const ListedEntry& wanted) {
    if (!has_attributes_ || has_attributes(status, wanted)) return true;
    const int reason = set_attributes(path, status, wanted);
    if (reason != 0 && !std::exchange(warned_about_attributes_, true))
        listener_.warn(fmt::format("cannot set all permissions and times of {}: {}", destination_.string(),
                                   std::generic_category().message(reason)));
    return reason == 0;
}

void Replacement::restrict_access(mode_t type, const std::function<bool(const std::string&)>& chosen) {
    for_each_entry(destination_, type, [&](const auto& path, const auto& status, ListedEntry entry) {
        entry.mode = (entry.mode | S_IRWXU | S_ISVTX) & status.st_mode;
        if (chosen(path)) apply(path_below(destination_, path), status, entry);
    });
}

TreeChanges Replacement::predict(bool unchanged) {
    limit_modes_of_merged_directories();
    TreeChanges changes;
    if (!keep_old_) changes = {survey_.moved.size(), {}, survey_.deleted.size(), 0};
    if (unchanged && has_attributes_)
        for_each_entry(destination_, 0, [&](const auto&, const auto& status, const auto& entry) {
            if (!has_attributes(status, entry)) ++changes.attributes;
        });
    return changes;
}

void Replacement::accept_existing() {
    if (const std::uint64_t differing = predict(true).attributes; differing > 0) {
        const bool noted = is_noted_verified(manifest_, destination_);
        // A file must be private before the directory that protected it is opened.
        restrict_access(0, [](const std::string&) { return true; });
        changes_.attributes = differing;
        for_each_entry(destination_, 0, [this](const auto& path, const auto& status, const auto& entry) {
            if (!apply(path_below(destination_, path), status, entry) && changes_.attributes > 0)
                --changes_.attributes;
        });
        if (noted) note_verified(manifest_, destination_);
    }
    if (manifest_.single_file || (survey_.all_pushed && changes_.attributes == 0)) return;
    try {
        WorkDirectory work(destination_);
        if (!work.try_lock()) return;  // the holder writes a record itself
        survey_.pushed.add_all(versions_at(destination_));
        work.save_record(survey_.pushed);
    } catch (const Error& error) {
        listener_.warn(std::string("cannot record which files were pushed: ") + error.what());
    }
}

void Replacement::prepare(const StagingFolder& staging) const {
    if (!has_attributes_) return;
    const auto directory = link_status(staging.folder());
    if (const auto exposed = directory ? first_path_exposed_by(directory->st_mode, listing_) : std::nullopt)
        throw Error(ExitCode::kFileSystem, path_below(destination_, *exposed).string(),
                    "is private, but this file system does not store permissions",
                    "choose another --to, or let everyone read it with --chmod a+rX");
    // A run that ended during its delivery has set the final modes.
    const fs::path staged = staging.content(manifest_.name);
    if (!is_there(staged)) return;
    for_each_entry(staged, S_IFREG, [&](const auto& path, const auto& status, const auto&) {
        if ((status.st_mode & S_IWUSR) == 0) change_mode(path_below(staged, path), status.st_mode | S_IWUSR);
    });
}

void Replacement::set_staged_attributes(const StagingFolder& staging) {
    const fs::path staged = staging.content(manifest_.name);
    for_each_entry(staged, 0, [&](const auto& path, const auto& status, ListedEntry entry) {
        if (entry.type == S_IFDIR) entry.mode |= S_IRWXU;  // so that abandoned staging can be deleted
        apply(path_below(staged, path), status, entry);
    });
}

void Replacement::deliver(const StagingFolder& staging) {
    const fs::path staged = staging.content(manifest_.name);
    FileSet incoming = versions_at(staged);

    WorkDirectory work(destination_);
    while (!work.try_lock()) listener_.wait();
    finish_earlier_deliveries(work);
    survey();
    require_replaceable();
    changes_.deleted = predict(false).deleted;
    // The record has both versions, so it is true whether or not the exchange happens.
    survey_.pushed.add_all(incoming);
    if (!manifest_.single_file) work.save_record(survey_.pushed);
    if (!keep_old_) incoming.add_all(survey_.disposable);
    const ExchangePaths paths = work.begin_delivery(incoming, keep_old_);
    // A private directory must be so before its files arrive.
    restrict_access(S_IFDIR, [this](const std::string& path) { return survey_.merged.contains(path); });
    exchange_trees(staged, destination_, paths, listing_, survey_);
    if (const int reason = staging.serve_from(manifest_.name, destination_.filename()))
        listener_.warn("cannot serve the content to other hosts: " + std::generic_category().message(reason));
    note_verified(manifest_, destination_);
    for_each_entry(destination_, S_IFDIR, [this](const auto& path, const auto& status, const auto& entry) {
        apply(path_below(destination_, path), status, entry);
    });
    for (const std::string& path : survey_.merged) require_stored_renames(path_below(destination_, path));
    require_stored_renames(destination_.parent_path());

    for (const WorkDirectory::Moved& moved : work.finish_deliveries(listener_.step)) {
        if (keep_old_) continue;
        changes_.moved += moved.entries;
        changes_.moved_to = moved.to;
    }
}

}  // namespace shoal::client
