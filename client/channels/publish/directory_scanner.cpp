#include "client/channels/publish/directory_scanner.hpp"

#include <cerrno>
#include <string>
#include <utility>

#include "common/base/error.hpp"
#include "common/text/printable.hpp"

namespace shoal::client {

DirectoryScanner::DirectoryScanner(std::filesystem::path path, const Publisher& publisher,
                                   const PublishOptions& options, const SettleOptions& settle,
                                   SourceMounts::LastRelease last_release, Job& job, Warn warn)
    : path_(std::move(path)),
      last_release_(std::move(last_release)),
      job_(job),
      warn_(std::move(warn)),
      create_(release_options(publisher, options)),
      mounts_(create_, {publisher.files().mounts(), true, last_release_, warn_}),
      files_(settle, SourceCheck(options.secrets), warn_) {
    create_.exclude.emplace_back(".shoal-snapshot-*");
}

void DirectoryScanner::report_directory() {
    job_.report.tell("watching " + printable(create_.content.string()));
}

std::optional<SettledSelection> DirectoryScanner::scan(const SourceRecord& record, Clock::time_point now) {
    if (observe(now)) observe(now);
    return files_.select(record, now);
}

bool DirectoryScanner::observe(Clock::time_point now) {
    if (auto target = canonical_content(path_); target != create_.content) {
        create_.content = std::move(target);
        report_directory();
    }
    manifest::WalkOptions options = manifest::walk_options(create_);
    options.skip_unsendable = true;
    options.warn_unmatched = false;  // the files may not exist yet
    const manifest::Walk walk = manifest::walk_content(create_.content, options);
    if (walk.single_file) throw file_error(printable(create_.content.string()), ENOTDIR);
    mounts_.require_present();
    mounts_.save();
    for (const std::string& warning : walk.warnings) warn_(warning);
    walk_is_partial_ = !walk.warnings.empty();
    return files_.observe(create_.content, walk, now);
}

void DirectoryScanner::require_unreadable_files(const SettledSelection& selection) const {
    const manifest::Manifest* release = walk_is_partial_ ? last_release_() : nullptr;
    if (release == nullptr) return;
    for (const manifest::FileEntry& file : release->files)
        if (!file.pad && file.symlink.empty() && !selection.held.contains(file.path) &&
            in_unreadable_directory(create_.content, file.path))
            throw Error(ExitCode::kFileSystem, printable((create_.content / file.path).string()),
                        "its directory cannot be read, and a release without it would delete the "
                        "followers' copies",
                        "allow access, or move the directory away");
}

}  // namespace shoal::client
