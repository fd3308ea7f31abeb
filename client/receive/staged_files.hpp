#pragma once

#include <memory>
#include <string>
#include <vector>

#include "client/content/resume_record.hpp"
#include "client/receive/destination.hpp"
#include "client/swarm/written_files.hpp"

namespace shoal::client {

/// Knows which of a download's verified pieces are still in its staged files, without reading them. A piece
/// is *lost* if its file has become too short for it or is gone, and *unchecked* if its file has changed in
/// any other way than by the session's writes. Sets of pieces have one element for each piece.
class StagedFiles {
  public:
    using Manifest = manifest::Manifest;

    /// For pieces that were hashed when the files had these stamps.
    /// @param destination  outlives this object
    StagedFiles(const Destination& destination, const Manifest& manifest, const StampsByPath& stamps);
    /// For the pieces that an earlier run had. Those that its record does not prove are lost or unchecked.
    StagedFiles(const Destination& destination, const Manifest& manifest, const std::vector<bool>& have,
                const ResumeRecord& record);

    [[nodiscard]] const std::shared_ptr<WrittenFiles>& written() const { return written_; }

    /// Compares the files with their expected stamps, and expects the present ones from now on.
    /// @return the path of a file that has changed, or an empty string
    std::string compare(const Manifest& manifest);
    /// The same without any effect, and without the ctimes, which the first steps of a delivery change.
    [[nodiscard]] std::string find_other_version(const Manifest& manifest) const;
    /// Whether a change has been found since this object was created, or since begin().
    [[nodiscard]] bool has_changed() const { return changed_; }

    [[nodiscard]] const std::vector<bool>& unchecked() const { return unchecked_; }
    void add_unchecked(const std::vector<bool>& pieces);
    /// Takes the result of hashing the unchecked pieces.
    void set_checked(const std::vector<bool>& matching);
    [[nodiscard]] std::size_t lost_pieces() const;
    /// Whether there are unchecked pieces that cannot be hashed one by one. That is so for a v2 torrent, and
    /// where a piece may have bytes of a file that is not staged.
    [[nodiscard]] bool needs_full_check() const;

    /// Returns `have` without the lost pieces.
    [[nodiscard]] std::vector<bool> remaining(std::vector<bool> have) const;
    /// The same for a session that starts with the result, and will download all other pieces.
    std::vector<bool> begin(const Manifest& manifest, std::vector<bool> have);
    /// Returns the pieces with which to start again after a session that had these.
    std::vector<bool> end(const std::vector<bool>& have);
    /// Returns the record of a session that has these pieces.
    /// @param stopped  it writes nothing more
    [[nodiscard]] ResumeRecord record(const std::vector<bool>& have, bool stopped) const;

  private:
    struct File;

    StagedFiles(const Destination& destination, const Manifest& manifest);
    [[nodiscard]] std::vector<File> list(const Manifest& manifest) const;
    [[nodiscard]] bool is_piecewise() const;
    /// Marks the pieces that have bytes of the file from `offset` on.
    void mark(std::vector<bool>& pieces, const File& file, std::uint64_t offset) const;
    std::string compare(const std::vector<File>& files);
    void lose_missing_data(const std::vector<File>& files);
    void lose_unchecked_holes(const Manifest& manifest);

    const Destination& destination_;
    const std::uint64_t piece_size_;
    const bool is_v1_;
    std::vector<bool> is_padding_;  ///< for each entry of the manifest
    std::shared_ptr<WrittenFiles> written_;
    std::vector<bool> lost_;
    std::vector<bool> unchecked_;
    std::vector<bool> initial_;  ///< the result of begin()
    bool changed_ = false;
};

}  // namespace shoal::client
