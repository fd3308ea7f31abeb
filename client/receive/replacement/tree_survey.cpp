#include "client/receive/replacement/tree_survey.hpp"

#include <unistd.h>

#include <cerrno>
#include <utility>

#include "client/receive/update/directories.hpp"
#include "common/base/error.hpp"
#include "manifest/path_rules.hpp"
#include "manifest/tree.hpp"

namespace shoal::client {
namespace {

class Surveyor {
  public:
    Surveyor(const Place& place, const TreeListing& listing, const ReplacementRules& rules,
             const FileSet& record, const std::function<void()>& step)
        : place_(place),
          root_(place.root()),
          entries_(listing),
          listing_(listing),
          rules_(rules),
          record_(record),
          step_(step),
          only_(rules.selection.only.begin(), rules.selection.only.end()) {
        survey_.present.resize(listing.size());
    }

    TreeSurvey run(ScannedEntry& root) {
        visit("", root, false);
        if (place_.fill) survey_.merged.insert("");
        return std::move(survey_);
    }

  private:
    enum class Result { kOutgoing, kMerged, kKept };

    /// Mirrors manifest::walk_content(). The directories above `path` are selected.
    [[nodiscard]] bool is_selected(const std::string& path, mode_t type) const {
        const Selection& selection = rules_.selection;
        if (!only_.empty() && !is_at_or_below(path, only_)) return false;
        if (type == S_IFDIR) return selection.filter.enters_folder(path);
        return selection.filter.takes_file(path) &&
               (type == S_IFREG || (type == S_IFLNK ? selection.links : selection.whole_tree));
    }

    [[nodiscard]] bool is_selected_if_empty(const std::string& directory) const {
        return rules_.selection.whole_tree && rules_.selection.filter.takes_directory(directory);
    }

    /// A directory that is filled also holds what is otherwise beside the content.
    [[nodiscard]] bool is_reserved(const std::string& path) const {
        if (!place_.fill || !parent_of(path).empty()) return false;
        const auto is_saved = [&](const char* suffix) {
            return (path + ".").starts_with(place_.name + suffix);
        };
        return manifest::is_working_directory(path) || path == "lost+found" || is_saved(".extra.") ||
               is_saved(".old.");
    }

    /// Returns the directory that a cache belongs to, or nothing if the entry is no cache.
    static std::optional<std::string_view> owner_of_cache(std::string_view path, mode_t type) {
        constexpr std::string_view kPythonCache = "__pycache__";
        const auto name_of = [](std::string_view entry) { return entry.substr(entry.rfind('/') + 1); };
        const std::string_view parent = parent_of(path);
        if (type == S_IFDIR) return name_of(path) == kPythonCache ? std::optional(parent) : std::nullopt;
        if (type != S_IFREG) return std::nullopt;
        if (path.ends_with(".pyc") && name_of(parent) == kPythonCache) return parent_of(parent);
        return manifest::is_working_directory(name_of(path)) ? std::optional(parent) : std::nullopt;
    }

    /// Moving a directory needs permission to write to it.
    static bool is_immovable(const std::filesystem::path& directory, const EntryStatus& status) {
        return status.owner != ::geteuid() && ::access(directory.c_str(), W_OK) != 0 && errno == EACCES;
    }

    /// huggingface_hub keeps a large file in CACHE/blobs/XX/HASH, and links REPOSITORY/blobs/ETAG to it.
    [[nodiscard]] std::optional<EntryStatus> shared_blob(const std::string& path) const {
        constexpr std::string_view kBlobs = "../../blobs/";
        if (!place_.fill || parent_of(path) != "blobs") return std::nullopt;
        std::error_code gone;
        const std::string text = std::filesystem::read_symlink(root_ / path, gone);
        const auto status = link_status(root_ / "blobs" / text);
        const bool is_shared = text.starts_with(kBlobs) && !text.substr(kBlobs.size()).contains("..") &&
                               link_status(root_ / "../blobs/.huggingface-shared-blobs");
        if (!is_shared || !status || !S_ISREG(status->st_mode)) return std::nullopt;
        return *status;
    }

    Result keep(const std::string& path) {
        survey_.kept.insert(path);
        return Result::kKept;
    }

    /// @param in_conflict  the new version has a file or link where a directory above `path` is
    Result visit(const std::string& path, ScannedEntry& scanned, bool in_conflict) {
        const EntryStatus& status = scanned.status();
        const mode_t type = status.mode & S_IFMT;
        if (type == 0) return Result::kOutgoing;
        const ListedEntry* const entry = listing_.find(path);
        const bool listed = entry != nullptr;
        const bool replaced = listed && entry->type == type;
        if (replaced) survey_.present[entry->number] = status;
        if (replaced && type != S_IFDIR) return Result::kOutgoing;
        if (const auto blob =
                listed && entry->type == S_IFREG && type == S_IFLNK ? shared_blob(path) : std::nullopt) {
            survey_.present[entry->number] = blob;
            survey_.shared_blobs.push_back(path);
            survey_.disposable.add(path, status);
            return Result::kOutgoing;
        }
        const std::filesystem::path on_disk = path_below(root_, path);
        const bool can_stay = !listed && !in_conflict;
        if (!listed && !is_selected(path, type)) {
            if (can_stay) return keep(path);
            throw Error(ExitCode::kFileSystem, on_disk.string(),
                        "is excluded, but a file of the source would replace its directory",
                        "move it away, or exclude that file too");
        }
        const bool is_spared =
            rules_.extra == ExtraFiles::kKeep && !(rules_.deletes_recorded && record_.contains(path, status));
        if (can_stay && (is_spared || is_reserved(path))) return keep(path);

        if (type == S_IFREG) {
            survey_.reusable.push_back(path);
            survey_.reusable_bytes += status.stamp.size;
        }
        if (type == S_IFDIR) {
            // A push into a subdirectory may be using its staging directory.
            if (can_stay && rules_.extra == ExtraFiles::kMove &&
                manifest::is_working_directory(scanned.name()))
                return keep(path);
            if (can_stay && is_immovable(on_disk, status)) {
                if (!owner_of_cache(path, type)) survey_.immovable.push_back(path);
                return keep(path);
            }
            const bool may_hold_kept = !rules_.selection.is_everything() || rules_.extra == ExtraFiles::kKeep;
            if (may_hold_kept && ::access(on_disk.c_str(), R_OK | X_OK) != 0 && errno != ENOENT) {
                if (can_stay) return keep(path);
                throw file_error(on_disk.string(), errno);
            }
            if (auto entries = std::move(scanned.entries(on_disk, step_)); !entries.empty()) {
                survey_.disposable.add(path, status);
                return visit_entries(path, entries, can_stay, in_conflict || (listed && !replaced));
            }
            if (can_stay && !is_selected_if_empty(path)) return keep(path);
        }
        // An empty directory that was made for the content is not worth keeping.
        const bool may_go = replaced || record_.contains(path, status) ||
                            rules_.extra == ExtraFiles::kDelete || (path.empty() && type == S_IFDIR);
        const auto cache_of = may_go || listed ? std::nullopt : owner_of_cache(path, type);
        if (may_go || cache_of) survey_.disposable.add(path, status);
        if (cache_of && can_stay && entries_.contains(*cache_of))
            survey_.caches.push_back(path);
        else if (!replaced)
            (may_go || cache_of ? survey_.deleted : survey_.moved).push_back(path);
        return Result::kOutgoing;
    }

    Result visit_entries(const std::string& directory, std::vector<ScannedEntry>& entries, bool can_stay,
                         bool in_conflict) {
        bool all_outgoing = true;
        bool all_kept = true;
        for (ScannedEntry& entry : entries) {
            const Result result = visit(child_of(directory, entry.name()), entry, in_conflict);
            all_outgoing = all_outgoing && result == Result::kOutgoing;
            all_kept = all_kept && result == Result::kKept;
        }
        if (all_outgoing) return Result::kOutgoing;
        if (all_kept && can_stay) return keep(directory);
        survey_.merged.insert(directory);
        return Result::kMerged;
    }

    const Place& place_;
    const std::filesystem::path root_;
    const TreeListing& entries_;
    ListingCursor listing_;
    const ReplacementRules& rules_;
    const FileSet& record_;
    const std::function<void()>& step_;
    const manifest::PathSet only_;
    TreeSurvey survey_;
};

}  // namespace

TreeSurvey survey_tree(const Place& place, ScannedEntry root, const TreeListing& listing,
                       const ReplacementRules& rules, const FileSet& record,
                       const std::function<void()>& step) {
    return Surveyor(place, listing, rules, record, step).run(root);
}

}  // namespace shoal::client
