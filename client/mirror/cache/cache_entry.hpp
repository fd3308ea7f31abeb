#pragma once

#include <memory>
#include <optional>
#include <string>

#include "client/mirror/cache/blob_directory.hpp"
#include "client/mirror/cache/blob_handle.hpp"
#include "client/mirror/cache/blob_supply.hpp"

namespace shoal::mirror {

/// One blob in the cache and in the session. For the main thread; the functions throw Error.
class CacheEntry {
  public:
    /// @param failures  how many earlier copies had a wrong digest
    CacheEntry(CacheContext& context, BlobDirectory directory, int failures);
    CacheEntry(const CacheEntry&) = delete;
    CacheEntry& operator=(const CacheEntry&) = delete;
    ~CacheEntry();

    /// Offers a blob of an earlier run to peers.
    void seed();
    /// Starts the download of a new blob, or the verification of one that has not been verified lately.
    BlobHandle open(const RemoteBlob& remote, TimePoint now);
    /// `other` has just been opened for the first time; see BlobSupply::yield_to().
    void yield_to(const CacheEntry& other, TimePoint now) {
        if (supply_) supply_->yield_to(other.remote_, other.file_, now);
    }
    /// Reads a complete blob again, and repairs the pieces that are damaged.
    void recheck();
    void handle(const client::Event& event);
    /// Returns the state of the verification. After a failure, the entry must be removed.
    BlobFile::State work(TimePoint now);
    /// Leaves the swarm and deletes the files. Responses continue from the upstream.
    void remove();

    [[nodiscard]] const BlobDirectory& directory() const { return directory_; }
    [[nodiscard]] client::TorrentId torrent() const { return transfer_.id(); }
    [[nodiscard]] bool is_complete() const { return !directory_.stamp.empty(); }
    [[nodiscard]] bool has_changed() const {
        return is_complete() && directory_.stamp != directory_.current_stamp();
    }
    [[nodiscard]] long readers() const { return pin_.use_count() - 1; }

  private:
    void join(client::TorrentSpec spec);
    void start_verifying();
    void start_download(TimePoint now, std::vector<bool> have = {});
    void start_repair(TimePoint now);

    CacheContext& context_;
    BlobDirectory directory_;
    const bool shared_;
    const std::string swarm_name_;
    const std::string lease_;
    client::DestinationRecord record_;
    client::Destination destination_{record_};
    client::Transfer transfer_{destination_};
    std::shared_ptr<BlobFile> file_;  ///< while it is being verified
    std::unique_ptr<BlobSupply> supply_;
    RemoteBlob remote_;  ///< of the last request, while `file_` is set
    const std::shared_ptr<client::PieceChecksums> checksums_ = std::make_shared<client::PieceChecksums>(
        directory_.id.pieces(), is_complete() ? directory_.read_checksums() : "");
    const std::shared_ptr<RangeCheck> check_ = std::make_shared<RangeCheck>(directory_.id, checksums_);
    std::optional<TimePoint> verified_at_;
    const std::shared_ptr<void> pin_ = std::make_shared<char>();
    /// The verifying thread writes this before it publishes its result.
    const std::shared_ptr<std::string> verified_stamp_ = std::make_shared<std::string>();
};

}  // namespace shoal::mirror
