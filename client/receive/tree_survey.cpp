#include "client/receive/tree_survey.hpp"

#include <unistd.h>

#include <cerrno>
#include <utility>

#include "client/receive/directories.hpp"
#include "common/base/error.hpp"
#include "manifest/tree.hpp"

namespace shoal::client {
namespace {

class Surveyor {
  public:
    Surveyor(const std::filesystem::path& root, const TreeListing& listing, const ReplacementRules& rules,
             const FileSet& record, const std::function<void()>& step)
        : root_(root),
          listing_(listing),
          rules_(rules),
          record_(record),
          step_(step),
          only_(rules.selection.only.begin(), rules.selection.only.end()) {}

    TreeSurvey run() {
        visit("", false);
        survey_.pushed.add_if(record_,
                              [this](std::string_view path) { return is_at_or_below(path, survey_.kept); });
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

    Result keep(const std::string& path) {
        survey_.kept.insert(path);
        return Result::kKept;
    }

    /// @param in_conflict  the new version has a file or link where a directory above `path` is
    Result visit(const std::string& path, bool in_conflict) {
        step_();
        const std::filesystem::path on_disk = path_below(root_, path);
        const auto status = link_status(on_disk);
        if (!status) return Result::kOutgoing;
        const mode_t type = status->st_mode & S_IFMT;
        const auto entry = listing_.find(path);
        const bool listed = entry != listing_.end();
        const bool replaced = listed && entry->second.type == type;
        const bool can_stay = !listed && !in_conflict;
        if (!listed && !is_selected(path, type)) {
            if (can_stay) return keep(path);
            throw Error(ExitCode::kFileSystem, on_disk.string(),
                        "is excluded, but a file of the source would replace its directory",
                        "move it away, or exclude that file too");
        }
        if (can_stay && rules_.extra == ExtraFiles::kKeep) return keep(path);

        const bool pushed = record_.contains(path, *status);
        if (pushed) survey_.pushed.add(path, *status);
        if (replaced && !pushed) survey_.all_pushed = false;
        if (type == S_IFREG) survey_.reusable.push_back(path);
        if (type == S_IFDIR) {
            const bool may_hold_kept = !rules_.selection.is_everything() || rules_.extra == ExtraFiles::kKeep;
            if (may_hold_kept && ::access(on_disk.c_str(), R_OK | X_OK) != 0 && errno != ENOENT) {
                if (can_stay) return keep(path);
                throw file_error(on_disk.string(), errno);
            }
            if (const auto names = names_in(on_disk); !names.empty()) {
                survey_.disposable.add(path, *status);
                return visit_entries(path, names, can_stay, in_conflict || (listed && !replaced));
            }
            if (can_stay && !is_selected_if_empty(path)) return keep(path);
        }
        // An empty directory that was made for the content is not worth keeping.
        const bool disposable =
            replaced || pushed || rules_.extra == ExtraFiles::kDelete || (path.empty() && type == S_IFDIR);
        if (disposable) survey_.disposable.add(path, *status);
        if (!replaced) (disposable ? survey_.deleted : survey_.moved).push_back(path);
        return Result::kOutgoing;
    }

    Result visit_entries(const std::string& directory, const std::vector<std::string>& names, bool can_stay,
                         bool in_conflict) {
        std::vector<std::string> outgoing;
        bool all_kept = true;
        for (const std::string& name : names) {
            std::string path = child_of(directory, name);
            const Result result = visit(path, in_conflict);
            all_kept = all_kept && result == Result::kKept;
            if (result == Result::kOutgoing) outgoing.push_back(std::move(path));
        }
        if (outgoing.size() == names.size()) return Result::kOutgoing;
        if (all_kept && can_stay) return keep(directory);
        survey_.merged.insert(directory);
        survey_.outgoing.insert(outgoing.begin(), outgoing.end());
        return Result::kMerged;
    }

    const std::filesystem::path& root_;
    const TreeListing& listing_;
    const ReplacementRules& rules_;
    const FileSet& record_;
    const std::function<void()>& step_;
    const manifest::PathSet only_;
    TreeSurvey survey_;
};

}  // namespace

TreeSurvey survey_tree(const std::filesystem::path& root, const TreeListing& listing,
                       const ReplacementRules& rules, const FileSet& record,
                       const std::function<void()>& step) {
    return Surveyor(root, listing, rules, record, step).run();
}

}  // namespace shoal::client
