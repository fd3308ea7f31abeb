#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "client/content/content_watch.hpp"
#include "client/receive/staging/staging_folder.hpp"
#include "client/receive/update/tree_comparison.hpp"
#include "common/posix/lost_writes.hpp"

namespace shoal::client {

struct DeliveryOptions {
    bool keep_old = false;  ///< whatever the record says
    bool sync = false;      ///< the content is on stable storage before it is renamed
    Durable durable = Durable::kNow;
    bool note_verified = false;  ///< see verified_note.hpp
    /// Is called after the slow steps, while the staged files still have their sizes and times of
    /// modification.
    std::function<void()> before_rename{};
    /// ExactDelivery calls this with the delivered files as they were before other programs could see them.
    std::function<void(ContentWatch)> after_rename{};
    manifest::CreateProgressFunction progress{};
    std::string_view manifest_bytes{};
    /// The result of find_unchanged_files(), for a caller that must not wait for it; may be null.
    const UnchangedFiles* unchanged = nullptr;
    UpdatePlan::Paths superseded{};  ///< for a repair: the files of the torrent that loses this destination
    /// For a repair: nobody has written to the files since they were verified, so damaged ones are not kept.
    bool is_undisturbed = false;
    /// Entries that the manifest does not list move to this path with ".extra". Empty: the record decides.
    std::filesystem::path unlisted_beside{};
};

/// Decides how a Destination compares existing content with a new version, which files it stages, and how
/// they reach the final path. ExactDelivery serves `get` and the daemon, and Replacement serves a push. The
/// functions throw Error.
class DeliveryMethod {
  public:
    using Manifest = manifest::Manifest;

    struct Inspection {
        const std::string& manifest_bytes;
        bool trust_note = false;     ///< skips content that has not changed since a delivery verified it
        bool after_waiting = false;  ///< another process may have delivered since the last inspection
        manifest::CreateProgressFunction progress{};
    };
    struct Finding {
        bool complete = false;
        std::string differs{};  ///< empty if nothing is in the way
    };

    virtual ~DeliveryMethod() = default;

    [[nodiscard]] virtual std::filesystem::path path() const = 0;
    /// Compares the existing content, and accepts it if it is complete.
    virtual Finding inspect(const Manifest& manifest, const Inspection& inspection) = 0;
    /// Puts content that inspect() has accepted on stable storage. Its writer may not have done that.
    virtual void flush_in_place() const { flush_existing(path()); }
    /// Throws if a mount point prevents the delivery, or the replacement of `everything` at the final path.
    virtual void require_replaceable(bool everything) const = 0;

    /// Returns the manifest with only the files that the download needs.
    [[nodiscard]] virtual Manifest wanted(const Manifest& manifest) const = 0;
    /// The pieces of the other files, which the session reads at the final path; empty if there are none.
    [[nodiscard]] virtual const std::vector<bool>& pieces_in_place() const = 0;
    /// The existing files in which the download may look for its data; none: all.
    [[nodiscard]] virtual std::optional<std::vector<std::string>> reusable_files() const = 0;
    /// Existing files that the manifest does not have, and that the delivery may delete, as far as known.
    [[nodiscard]] virtual std::vector<std::string> removed_files() const { return {}; }
    /// The bytes that the content at `staged` will still take.
    [[nodiscard]] virtual std::uint64_t missing_space(const Manifest& manifest,
                                                      const std::filesystem::path& staged) const = 0;
    [[nodiscard]] virtual StagingFolder::Access staging_access() const = 0;
    /// Call it before anything is written to the staging directory.
    virtual void prepare(const StagingFolder& staging) const = 0;

    /// Call it when the staging directory has the wanted files.
    /// @return false, with the final path as it was, if a file that was left in place has changed
    virtual bool deliver(const Manifest& manifest, StagingFolder& staging,
                         const DeliveryOptions& options) = 0;
    /// Leaves no piece in place from now on, so that the next delivery depends on no existing file.
    virtual void stage_everything(const Inspection& inspection) = 0;
};

}  // namespace shoal::client
