#include "client/push/origin/old_agent.hpp"

#include <string_view>

namespace shoal::client::push {

Setup OldAgent::start(Setup setup) {
    const bool may_delete_all =
        setup.rules.extra == ExtraFiles::kDelete && setup.rules.selection.is_everything();
    if (stage_ == Stage::kNew)
        stage_ = setup.dry_run || setup.keep_old || may_delete_all ? Stage::kFinal : Stage::kChecking;
    setup.dry_run = setup.dry_run || stage_ == Stage::kChecking;
    setup.keep_old = setup.keep_old || keeps_old_;
    return setup;
}

bool OldAgent::finish(const Done& done) {
    if (stage_ != Stage::kChecking || done.outcome == Outcome::kSource) return false;
    stage_ = Stage::kChecked;
    destination_ = done.path;
    // That version's words for extra paths and for entries of another type. It names only the first
    // difference, so any of the "more" may be a directory where the source has a file.
    for (const std::string_view words :
         {"would be deleted", "a directory", "not a regular file", "a symbolic link", "more differ"})
        keeps_old_ = keeps_old_ || done.difference.find(words) != std::string::npos;
    return true;
}

std::optional<Failed> OldAgent::refusal(ExtraFiles extra,
                                        const std::optional<std::string>& private_path) const {
    const bool usual_home =
        destination_ == "/root" || destination_ == "/home" || destination_.parent_path() == "/home";
    if (keeps_old_ && usual_home && extra == ExtraFiles::kMove)
        return Failed{ExitCode::kFileSystem, destination_.string() +
                                                 " may be a home directory, and shoal on the host is too old "
                                                 "to check: upgrade it, or add --install"};
    if (extra == ExtraFiles::kKeep)
        return Failed{
            ExitCode::kFailed,
            "its shoal is too old for --keep-extra, --fill or several files: upgrade it, or add --install"};
    if (private_path)
        return Failed{
            ExitCode::kFailed,
            "its shoal is too old to keep " + *private_path +
                " private: upgrade it, add --install, or let everyone read the files with --chmod a+rX"};
    return std::nullopt;
}

}  // namespace shoal::client::push
