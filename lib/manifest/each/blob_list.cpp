#include "manifest/each/blob_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include "common/base/digest.hpp"
#include "manifest/content_walk.hpp"
#include "manifest/open_writers.hpp"
#include "manifest/path_rules.hpp"
#include "manifest/private_paths.hpp"

namespace shoal::each {
namespace {

namespace fs = std::filesystem;

/// The coarsest clock of a file system in use (FAT).
constexpr std::int64_t kClockStep = 2'000'000'000;

class Finder {
  public:
    Finder(const EachOptions& each, std::int64_t now)
        : options_(each.create),
          inspect_(each.inspect),
          inside_(manifest::walk_options(options_)),
          whole_(inside_),
          filter_{options_.include, options_.exclude, true},
          now_(now) {
        whole_.filter.include.clear();
        std::error_code ignored;
        const fs::path folder = fs::weakly_canonical(options_.content, ignored);
        const fs::path target = fs::weakly_canonical(each.manifests, ignored);
        beside_ = folder == target;
        if (target.parent_path() == folder) manifests_ = target.filename().string();
    }

    BlobList run() {
        std::error_code error;
        for (fs::directory_iterator entry(options_.content, error);
             !error && entry != fs::directory_iterator(); entry.increment(error)) {
            look_at(*entry);
        }
        if (error) throw file_error(options_.content.string(), error.value());
        std::sort(list_.blobs.begin(), list_.blobs.end(),
                  [](const Blob& a, const Blob& b) { return a.name < b.name; });
        for (const manifest::LeftOut* left_out : {&links_, &special_, &dot_files_})
            left_out->report(list_.warnings);
        return std::move(list_);
    }

  private:
    void look_at(const fs::directory_entry& entry) {
        std::string name = entry.path().filename().string();
        if (name == manifests_ || (beside_ && name.ends_with(".torrent"))) return;
        std::error_code gone;  // between the listing and now: there is nothing to share any more
        const bool folder = entry.is_directory(gone);
        if (!(folder ? filter_.enters_folder(name) : filter_.takes_file(name))) return;
        if (name == ".torrentgen" || manifest::is_working_directory(name)) return;
        if (!options_.hidden && name.starts_with('.')) return dot_files_.add(name);
        Blob blob;
        using manifest::Symlinks;
        const Symlinks links = options_.symlinks;
        if (entry.is_symlink(gone) && links != Symlinks::kFollow && links != Symlinks::kFollowOutside) {
            if (links == Symlinks::kSkip || !options_.whole_tree) return links_.add(name);
            if (!manifest::is_hugging_face_blob(options_.content, entry.path()))
                blob.trouble =
                    Error(ExitCode::kFileSystem, entry.path().string(),
                          "a symbolic link cannot be a torrent of its own",
                          "include its target with --symlinks follow-outside, or skip it with --exclude");
        }
        blob.path = entry.path().string();
        blob.single_file = !folder;
        blob.whole = folder && !filter_.include.empty() && filter_.takes_directory(name);
        if (const auto problem = manifest::name_problem(name)) {
            blob.trouble =
                Error(ExitCode::kFileSystem, blob.path, fmt::format("the name {}", *problem),
                      "other clients would change the name, so rename it or skip it with --exclude");
        }
        blob.name = std::move(name);
        if (!blob.trouble && !folder && !entry.is_regular_file(gone) && entry.exists(gone)) {
            if (!options_.whole_tree) return special_.add(blob.name);
            blob.trouble = manifest::special_file_error(blob.path);
        }
        try {
            if (!blob.trouble && !describe(blob)) return;
        } catch (const Error& error) {
            if (!folder && error.error_number() == ENOENT) return;
            blob.trouble = error;
        }
        list_.blobs.push_back(std::move(blob));
    }

    /// @return false where the filter takes nothing of it
    bool describe(Blob& blob) const {
        const manifest::WalkOptions& inside = blob.whole ? whole_ : inside_;
        manifest::Walk walk = manifest::walk_content(blob.path, inside);
        if (walk.files.empty() && !inside.filter.include.empty()) return false;
        std::string all;
        std::int64_t newest = 0;
        for (const manifest::WalkedFile& file : walk.files) {
            blob.size += file.size;
            newest = std::max(newest, file.modified);
            all += fmt::format("{} {} {} {} {}\n", file.path, file.size, file.modified, file.inode,
                               file.executable);
            if (!file.symlink.empty()) all += fmt::format("-> {}\n", file.symlink);
        }
        std::string readers;
        for (const auto& [path, who] : manifest::find_private_paths(blob.path, walk, options_.chmod))
            readers += fmt::format("-{}-{}", manifest::readers_name(who), path);
        blob.is_private = !readers.empty();
        for (const manifest::TreeEntry& one : walk.tree_entries)
            all += fmt::format("{} => {}\n", one.path, one.link);
        if (walk.single_file) {
            blob.executable = walk.files.front().executable;
            blob.modified = walk.files.front().modified;
            all = fmt::format("{}-{}-{}{}", blob.size, blob.modified, walk.files.front().inode,
                              blob.executable && options_.executable ? "-x" : "");
        }
        all += readers;
        const bool may_change_unseen =
            manifest::refuse_open_files(walk, options_.allow_open) || hides_mapped_writes(blob.path);
        if (newest < now_ - kClockStep && !may_change_unseen)
            blob.stamp = walk.single_file ? all : sha1_hex(all);
        if (inspect_) inspect_(blob.name, walk);
        return true;
    }

    const manifest::CreateOptions& options_;
    const decltype(EachOptions::inspect)& inspect_;
    const manifest::WalkOptions inside_;
    manifest::WalkOptions whole_;        // of Blob::whole
    const manifest::PathFilter filter_;  // takes dot files, so that look_at() can count them
    const std::int64_t now_;
    bool beside_ = false;    // manifests and content in one folder
    std::string manifests_;  // the folder of manifests, where it is among the blobs
    BlobList list_;
    manifest::LeftOut links_ = manifest::LeftOut::links();
    manifest::LeftOut special_ = manifest::LeftOut::special_files();
    manifest::LeftOut dot_files_ = manifest::LeftOut::dot_files();
};

}  // namespace

BlobList find_blobs(const EachOptions& options, std::int64_t now) {
    return Finder(options, now).run();
}

}  // namespace shoal::each
