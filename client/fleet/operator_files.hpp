#pragma once

#include <filesystem>

namespace shoal::client {

/// The files that `shoal init` writes for the operator. They are in a directory beside the fleet file, and
/// hosts do not get them.
struct OperatorFiles {
    explicit OperatorFiles(const std::filesystem::path& fleet_file)
        : directory(fleet_file.parent_path() / "operator") {}

    std::filesystem::path directory;  ///< also holds the channel files
    std::filesystem::path token = directory / "admin.token";
    std::filesystem::path read_token = directory / "read.token";
    std::filesystem::path root_key = directory / "root.key";
    std::filesystem::path root_public_key = directory / "root.pub";
    std::filesystem::path publisher_key = directory / "publisher.key";
    std::filesystem::path publisher_public_key = directory / "publisher.pub";
};

}  // namespace shoal::client
