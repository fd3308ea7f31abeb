#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <utility>

#include "common/posix/file_stamp.hpp"

namespace shoal::tracker {

/// The admin token of a tracker that was given no token. It is kept in a file, and deleting that replaces it.
class OwnToken {
  public:
    /// @param file  empty: there is never a token
    explicit OwnToken(std::filesystem::path file) : file_(std::move(file)) {}

    /// Creates the file if it is missing, and reads it if it has changed. Returns whether the token has
    /// changed. A failure is logged once, and leaves no token.
    bool refresh();
    /// Empty: none.
    [[nodiscard]] const std::string& token() const { return token_; }

  private:
    [[nodiscard]] std::string read_or_create() const;

    std::filesystem::path file_;
    std::optional<FileStamp> seen_;
    std::string token_;
    bool has_failed_ = false;
};

}  // namespace shoal::tracker
