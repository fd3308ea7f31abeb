#pragma once

#include <chrono>
#include <optional>
#include <string_view>

#include "common/base/error.hpp"
#include "common/base/mutex.hpp"
#include "sources/content_source.hpp"
#include "sources/s3_object.hpp"

namespace shoal::sources {

/// The program that should supply a key has not done so.
struct KeyUnavailable : Error {
    using Error::Error;
};

/// What a `credential_process` prints.
struct ProcessKey {
    S3Key key;
    std::optional<std::chrono::system_clock::time_point> expiry;
};

/// Returns nothing unless `output` is version 1 of that JSON document.
std::optional<ProcessKey> parse_process_key(std::string_view output);

/// The current key of a store. For any thread.
class S3Credentials {
  public:
    explicit S3Credentials(const S3Store& store) : program_(store.key_program), key_(store.key) {}

    /// Reads a stored key again, or runs the program if half of the key's time or all but five minutes of it
    /// have passed. Throws Error (kInterrupted), and KeyUnavailable unless the last key is still valid.
    void renew(const Stopped& stopped);
    [[nodiscard]] S3Key key() const;

  private:
    using Time = std::chrono::system_clock::time_point;

    const KeyProgram program_;
    mutable Mutex mutex_;
    S3Key key_ SHOAL_GUARDED_BY(mutex_);
    Time expiry_ SHOAL_GUARDED_BY(mutex_);
    Time renewal_ SHOAL_GUARDED_BY(mutex_);
};

}  // namespace shoal::sources
