#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "client/push/addresses.hpp"
#include "client/push/background_task.hpp"
#include "client/push/launcher_process.hpp"
#include "client/push/push_options.hpp"
#include "client/seeding/served_content.hpp"

namespace shoal::client::push {

/// The piece size for content of this size. A fan-out approaches the time of one copy only with many pieces.
std::uint64_t piece_size_for(std::uint64_t bytes);

/// The source of a push: hashes it in the background, then serves it. Its functions throw Error if the source
/// cannot be read or changes.
class Origin {
  public:
    /// @param wake  signalled when step() has work. It outlives this, as `options` and `job` do.
    Origin(const PushOptions& options, Job& job, const WakeEvent& wake);
    Origin(const Origin&) = delete;
    Origin& operator=(const Origin&) = delete;
    ~Origin() { cancel(); }

    /// What every agent is told first.
    [[nodiscard]] const Setup& setup() const { return setup_; }
    [[nodiscard]] const SharedBytes& setup_message() const { return setup_message_; }
    /// The Content message; null until the source is hashed and served.
    [[nodiscard]] const SharedBytes& content() const { return content_; }
    /// The same with a chunk index, and without the attributes. That needs further passes over the source, so
    /// only the first call starts it.
    const SharedBytes& indexed_content();
    [[nodiscard]] std::uint64_t bytes_hashed() const { return bytes_hashed_; }
    [[nodiscard]] std::uint64_t bytes() const { return bytes_; }
    /// A path that not everyone may read on the hosts. Call it only once there is content().
    [[nodiscard]] const std::optional<std::string>& private_path() const { return private_path_; }
    /// It has dropped its peers, and reads the source again because a file was touched.
    [[nodiscard]] bool rechecking() const { return rechecking_.has_value(); }
    /// Returns true once after each recheck.
    bool take_resumed() { return std::exchange(resumed_, false); }

    /// Waits until `wake_fd` is readable, at most for `timeout`, and does what is due.
    /// @return warnings
    std::vector<std::string> step(std::chrono::milliseconds timeout, int wake_fd);
    void dial(const std::vector<Endpoint>& peers);
    /// The origin's addresses, best first for that host.
    [[nodiscard]] std::vector<Endpoint> addresses_for(const Ready& host) const;
    void cancel() { cancelled_ = true; }

  private:
    struct Hashed {
        Seed seed;
        manifest::Manifest manifest;
        SharedBytes message;
        std::vector<std::string> warnings;
    };
    manifest::CreateProgressFunction hash_progress();
    manifest::CreatedManifest hash(bool with_index);
    Hashed hash_source();
    SharedBytes index_source();
    [[nodiscard]] Error source_changed(const std::string& how) const;
    /// @param change  names the file; empty: there is nothing to check
    void begin_recheck(std::string change);
    void serve(Hashed hashed);
    void handle(const Event& event);

    const PushOptions& options_;
    Job& job_;
    const WakeEvent& wake_;
    const std::vector<InterfaceAddress> interfaces_ = interface_addresses();
    SessionProfile profile_;
    Setup setup_;
    SharedBytes setup_message_;
    // hash_source() writes these two on its thread, and they are read only after it has ended.
    manifest::Walk walk_;
    std::optional<std::string> private_path_;
    SharedBytes hashed_content_;
    SharedBytes content_;
    SharedBytes indexed_content_;
    std::unique_ptr<Swarm> swarm_;  ///< none in a dry run
    std::optional<ServedContent> served_;
    TorrentId torrent_ = 0;
    std::vector<Endpoint> listening_;
    Clock::time_point next_look_{};
    std::string change_;  ///< the reason for the last recheck
    int rechecks_ = 0;
    bool resumed_ = false;
    std::atomic<bool> cancelled_ = false;
    std::atomic<std::uint64_t> bytes_hashed_ = 0;
    std::atomic<std::uint64_t> bytes_ = 0;
    BackgroundTask<Hashed> hashing_;
    BackgroundTask<SharedBytes> indexing_;
    std::optional<BackgroundTask<ServedContent::Recheck>> rechecking_;
};

}  // namespace shoal::client::push
