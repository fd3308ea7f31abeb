#pragma once

#include <filesystem>
#include <vector>

#include "client/send/source_record.hpp"

namespace shoal::client {

/// The files that commands write beside a channel's file.
struct PublisherFiles {
    std::filesystem::path channel;

    [[nodiscard]] std::filesystem::path said() const { return channel.string() + ".said"; }
    [[nodiscard]] std::filesystem::path seen() const { return channel.string() + ".seen"; }
    /// Version 0.6.0 may have left it.
    [[nodiscard]] std::filesystem::path rollback() const { return channel.string() + ".back"; }
    [[nodiscard]] std::filesystem::path hashes() const { return channel.string() + ".hashes"; }
    [[nodiscard]] std::filesystem::path mounts() const { return channel.string() + ".mounts"; }
    [[nodiscard]] std::filesystem::path sample() const { return channel.string() + ".sample"; }
    [[nodiscard]] std::vector<std::filesystem::path> all() const {
        return {said(),   seen(),  rollback(), hashes(), SourceRecord::checkpoint_of(hashes()),
                mounts(), sample()};
    }
};

}  // namespace shoal::client
