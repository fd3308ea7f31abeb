#include "client/receive/destination_check.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "client/content/existing_content.hpp"
#include "client/content/file_selection.hpp"
#include "common/base/digest.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/text/hex.hpp"
#include "manifest/draft.hpp"
#include "manifest/verify.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

struct DestinationCheck {
    DestinationRecord record;
    std::string bytes;
    manifest::Manifest manifest;
    fs::path root;
    fs::path staged;

    CheckResult operator()(const manifest::CreateProgressFunction& progress) const {
        const auto wants = [this](std::uint32_t file, const auto&) { return record.wants(file); };
        CheckResult result{ContentWatch(part_of(manifest, wants), root)};
        result.pieces.resize(manifest.piece_count);
        read_tree(true, progress, result);
        if (record.is_partial()) read_tree(false, progress, result);
        if (manifest.info_hash_v2.empty() && (record.is_partial() || !record.wants_all()))
            read_shared_pieces(result.pieces);
        return result;
    }

    /// Adds the pieces that lie entirely in the files at the final path, or entirely in the staged ones.
    void read_tree(bool placed, const manifest::CreateProgressFunction& progress, CheckResult& result) const {
        const fs::path& tree = placed ? root : staged;
        std::error_code missing;
        if (fs::status(tree, missing).type() !=
            (manifest.single_file ? fs::file_type::regular : fs::file_type::directory))
            return;
        manifest::VerifyReport report =
            manifest::verify_content(bytes, manifest.name, tree, 0, progress, manifest::Match::kBytes);
        std::vector<bool> bad =
            pieces_of(manifest, [&](std::uint32_t file) { return record.is_placed(file) != placed; });
        for (const manifest::PieceRange& range : report.bad_pieces)
            std::fill(bad.begin() + range.first, bad.begin() + range.last + 1, true);
        bad.flip();
        result.pieces = either(std::move(result.pieces), bad);
        result.layers.merge(report.found_layers);
        for (const manifest::FileDifference& file : report.files)
            if (file.read_error != 0 && !result.unreadable)
                result.unreadable =
                    file_error((manifest.single_file ? tree : tree / file.path).string(), file.read_error);
    }

    /// In a v1 torrent, a piece can have bytes in both trees and in the file with the parts.
    void read_shared_pieces(std::vector<bool>& pieces) const {
        const auto wanted = pieces_of(manifest, [this](std::uint32_t file) { return record.wants(file); });
        const auto elsewhere = pieces_of(
            manifest, [this](std::uint32_t file) { return !record.wants(file) || !record.is_placed(file); });
        const hashing::Content content = content_of(manifest, root);
        std::vector<std::uint32_t> numbers{0};
        for (const manifest::FileEntry& file : manifest.files)
            numbers.push_back(numbers.back() + (file.pad ? 0 : 1));
        const fs::path parts = fs::path(record.folder) / fmt::format(".{}.parts", manifest.info_hash_v1);
        for (std::size_t piece = 0; piece < pieces.size(); ++piece) {
            const std::uint64_t begin = piece * std::uint64_t{manifest.piece_size};
            const std::uint64_t end = std::min(begin + manifest.piece_size, content.size());
            if (pieces[piece] || !wanted[piece] || !elsewhere[piece] ||
                content.file_at(begin) == content.file_at(end - 1))
                continue;
            std::string data(end - begin, '\0');
            bool is_read = true;
            for (std::uint64_t at = begin; at < end && is_read;) {
                const std::size_t entry = content.file_at(at);
                const std::uint64_t size = std::min(end, content.offset(entry + 1)) - at;
                const fs::path own =
                    (record.is_placed(numbers[entry]) ? root : staged) / manifest.files[entry].path;
                const bool in_parts = !is_there(own);  // also if it was chosen just before a crash
                const FileDescriptor file(
                    ::open((in_parts ? parts : own).c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
                const auto offset = static_cast<off_t>(in_parts ? at : at - content.offset(entry));
                is_read = manifest.files[entry].pad ||
                          std::cmp_equal(::pread(file.get(), &data[at - begin], size, offset), size);
                at += size;
            }
            pieces[piece] =
                is_read && sha1_hex(data) == hex(manifest::piece_hash(manifest::v1_hashes_of(bytes), piece));
        }
    }
};

}  // namespace

BackgroundCheck::Work check_destination(const Destination& destination, std::string manifest_bytes,
                                        manifest::Manifest manifest) {
    const DestinationRecord& record = destination.record();
    return DestinationCheck{record, std::move(manifest_bytes), std::move(manifest), destination.path(),
                            destination.staging_layout().content(record.name)};
}

}  // namespace shoal::client
