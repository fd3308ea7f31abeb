#pragma once

#include <cstdint>
#include <exception>
#include <filesystem>
#include <memory>
#include <thread>

#include "manifest/unfinished_hashes.hpp"

namespace shoal::client {

/// Returns the hashes that HashCheckpoints stored. A missing or damaged file has none.
manifest::UnfinishedHashes::Groups load_checkpoint(const std::filesystem::path& file);

/// Stores growing hashes in a file about once a second, and again if an exception ends its scope. A file that
/// cannot be written only makes the next run read the source again.
class HashCheckpoints {
  public:
    /// @param file  empty: nothing is stored
    HashCheckpoints(std::filesystem::path file, std::shared_ptr<const manifest::UnfinishedHashes> hashes);
    HashCheckpoints(const HashCheckpoints&) = delete;
    HashCheckpoints& operator=(const HashCheckpoints&) = delete;
    ~HashCheckpoints();

    /// Stores the hashes at once, or else tries to delete the file.
    static void store(const std::filesystem::path& file, const manifest::UnfinishedHashes& hashes);

  private:
    void run();
    void store_additions();

    const std::filesystem::path file_;
    const std::shared_ptr<const manifest::UnfinishedHashes> hashes_;
    const int exceptions_ = std::uncaught_exceptions();
    std::uint64_t stored_additions_ = hashes_->additions();
    Mutex mutex_;
    Condition ended_;
    bool ending_ SHOAL_GUARDED_BY(mutex_) = false;
    std::thread thread_;
};

}  // namespace shoal::client
