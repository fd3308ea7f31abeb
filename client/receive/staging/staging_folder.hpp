#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "client/receive/staging/progress_marker.hpp"
#include "client/receive/update/update_plan.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/file_lock.hpp"
#include "common/posix/link_file.hpp"

namespace shoal::client {

/// When a delivery is on stable storage.
enum class Durable {
    kNow,
    /// With what its caller makes durable next. Until then a failure of the power may undo it; never half of
    /// it.
    kLater,
};

/// The hidden folder in which a download grows until it is verified: TARGET/.shoal-<16 hex of the info-hash>/
///
///     content/NAME   the unfinished file or folder
///     manifest       the .torrent, so that a magnet's download goes on without its peers
///     resume         a ResumeRecord
///     lock           held by the process that downloads
///     delivery       a DeliveryNote, written before anything is renamed
///     at             a link to where NAME is: to content/, and after delivery to TARGET
///     at.next        what becomes that link next
///     .shoal-link    replaces both on a file system without symbolic links; see link_file.hpp
///
/// It is on the target's file system, so that delivery is one rename. The class has a function for each step
/// in which one of these files changes, because a killed run is finished by reading all of them together.
class StagingFolder {
  public:
    enum class Access { kByUmask, kPrivate };

    StagingFolder(const std::filesystem::path& target, std::string_view info_hash,
                  Access access = Access::kByUmask);
    StagingFolder(const StagingFolder&) = delete;
    StagingFolder& operator=(const StagingFolder&) = delete;

    /// Takes the lock, and changes nothing else in an existing folder. Throws Error (kFileSystem).
    /// @return false if another process holds it
    bool try_lock();
    /// Makes the folder where it is not there. Throws Error (kFileSystem), also where another process
    /// downloads the same torrent into the same target; a file system without locks cannot tell that.
    void open();
    /// The same with the folder of another torrent, whose delivery is over and known to be: it gets a new
    /// name. Of a small file most of the cost is the folder that is made and deleted for it.
    /// @return false: that one is of no use here, and is still to be removed
    bool open_with(StagingFolder& delivered);

    /// After open(): returns false if the directory or its lock has been deleted. Another process may then
    /// have created a new one.
    [[nodiscard]] bool is_intact() const;
    [[nodiscard]] const std::filesystem::path& folder() const { return folder_; }
    /// The folder to give to the session: NAME is in it before and after delivery.
    [[nodiscard]] std::filesystem::path session_folder() const {
        return folder_ / (has_links_ ? "at" : kLinkFileName);
    }
    /// Relative to the target, the folder of content().
    [[nodiscard]] std::filesystem::path content_folder() const { return folder_.filename() / "content"; }
    [[nodiscard]] std::filesystem::path content(const std::string& name) const;

    [[nodiscard]] ProgressMarker progress_marker() const { return ProgressMarker(folder_ / "progress"); }

    void save_manifest(std::string_view bytes);
    [[nodiscard]] std::optional<std::string> load_manifest() const;
    void save_resume(std::string_view bytes);
    [[nodiscard]] std::optional<std::string> load_resume() const;

    /// Renames content/NAME to its final path, which must be free. Throws Error (kFileSystem).
    /// @param files  all that it has, if those are only some files of the torrent
    void deliver(const std::string& name, const std::vector<std::string>& files = {},
                 Durable durable = Durable::kNow);
    /// The same for existing content, which `renames` changes as planned.
    void deliver(const std::string& name, const std::vector<std::string>& files, const UpdatePlan& plan,
                 const std::function<void()>& renames);
    /// How far a deliver() came whose process was killed. Its renames must have been resumed.
    enum class Delivery { kNone, kBegun, kOver };
    Delivery finish_delivery(const std::string& name);
    /// If so, content/NAME may hold files of the version that is being replaced.
    [[nodiscard]] bool has_begun_delivery() const;
    /// The `files` of the last deliver().
    [[nodiscard]] std::vector<std::string> noted_files() const;
    /// Whether `tree` is what content/NAME was then, with all that was to be delivered.
    [[nodiscard]] bool is_undelivered(const std::filesystem::path& tree, const std::string& name) const;
    /// Waits until the content is on stable storage. Throws LostWriteError after deleting damaged files.
    /// @param staying      an existing directory from which the delivery keeps files; may be empty
    /// @param on_progress  is called on another thread while that advances; may be null
    void sync(const std::filesystem::path& staying, const std::function<void()>& on_progress = nullptr) const;
    /// Has been open since before the content was written; see flush_written().
    [[nodiscard]] int descriptor() const { return lock_.descriptor(); }
    /// Lets the session find content/NAME after it has moved to TARGET/`final_name`. Returns 0 or errno.
    [[nodiscard]] int serve_from(const std::string& name, const std::string& final_name) const;
    /// After a delivery whose process was killed: moves what the session keeps beside NAME into the target,
    /// where it looks for that from now on. It is what pieces hold of files that were not delivered.
    void deliver_rest(const std::string& name) const;
    /// Deletes the folder and what is left in it. Does nothing where it is not there.
    void remove();
    /// Deletes the folder of a run that is over. Leaves that of one that is under way.
    void remove_leftovers();
    /// The same, and only where it holds no content yet.
    void remove_if_unused();

  private:
    [[nodiscard]] bool has_lost_lock() const;
    /// False where it is not there, or another run has it.
    bool open_if_free();
    /// @param whole  otherwise the session goes on using this directory for the pieces of other files
    void follow_delivery(const std::string& name, bool whole);
    void point_session_folder(const char* to);
    [[nodiscard]] bool leads_to_target() const;

    std::filesystem::path target_;
    std::filesystem::path folder_;
    Access access_;
    FileLock lock_;
    bool finds_lock_ = false;  ///< some file systems give a name and its descriptor different inode numbers
    bool has_links_ = true;
    // As far as this object knows: null, or one of the two places.
    const char* link_ = nullptr;  ///< where `at` leads
    const char* next_ = nullptr;  ///< where `at.next` leads
    /// There is nothing in the folder but what open() makes, and `at.next`.
    bool plain_ = false;
};

}  // namespace shoal::client
