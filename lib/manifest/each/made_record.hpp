#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

#include "common/posix/file_stamp.hpp"
#include "manifest/create.hpp"

namespace shoal::each {

/// A manifest, and the content that it was made of.
struct Made {
    std::string stamp;       ///< Blob::stamp; empty: the manifest may not be what the content asks for
    FileStamp manifest;      ///< only its size_and_time()
    std::uint64_t size = 0;  ///< bytes of content
    std::string info_hash_v1;
    std::string info_hash_v2;
};

/// By the blob's name.
using MadeRecord = std::unordered_map<std::string, Made>;

/// The record as text: a line for `settings`, then one a manifest.
std::string write_record(const MadeRecord& record, std::string_view settings);

/// Nothing where the text is no record. Written with other settings, the stamps are empty: the manifests are
/// known, and have to be made anew.
MadeRecord read_record(std::string_view text, std::string_view settings);

/// One word for all options that decide a manifest's bytes, but for its date: one that is there keeps its
/// date.
std::string settings_of(const manifest::CreateOptions& options);

}  // namespace shoal::each
