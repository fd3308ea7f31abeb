#include "manifest/ceiling.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "common/base/error.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"
#include "hashing/chunks/chunk_index.hpp"
#include "manifest/create.hpp"

namespace shoal::manifest {
namespace {

std::uint64_t decimal_digits(std::uint64_t number) {
    std::uint64_t digits = 1;
    for (; number >= 10; number /= 10) ++digits;
    return digits;
}

/// Adds up the parts of write_manifest()'s output that grow with the content. It leaves out attributes, and
/// the directories and piece layers of v2.
class SizeCounter {
  public:
    explicit SizeCounter(Format format) : format_(format) {}

    void add_file(std::string_view path, std::uint64_t bytes, bool is_padding) {
        padded_bytes_ += bytes;
        if (!is_padding) content_bytes_ += bytes;
        if (format_ != Format::kV2) add_to_file_list(path, bytes);
        if (format_ != Format::kV1 && !is_padding) add_to_file_tree(path, bytes);
    }

    void add_tree_entries(const std::vector<TreeEntry>& entries) {
        for (const TreeEntry& entry : entries) {
            add_container();
            add_string("path");
            add_string(entry.path);
            if (entry.link.empty()) continue;
            add_string("link");
            add_string(entry.link);
        }
    }

    [[nodiscard]] ManifestSize total(std::uint32_t piece_size, bool with_chunk_index) const {
        constexpr std::uint64_t kBytesPerPiece = 20;
        constexpr std::uint64_t kBytesPerChunk = 40;
        ManifestSize size = size_;
        if (format_ != Format::kV2) size.bytes += padded_bytes_ / piece_size * kBytesPerPiece;
        if (with_chunk_index) {
            // The number of chunks depends on the data, so this assumes that they are larger than usual.
            const std::uint64_t chunk_size = chunks::sizes_for(content_bytes_).average * 3 / 2;
            size.bytes += content_bytes_ / chunk_size * kBytesPerChunk;
        }
        return size;
    }

  private:
    void add_to_file_list(std::string_view path, std::uint64_t bytes) {
        add_container();
        add_length(bytes);
        add_string("path");
        add_container();
        for (std::size_t start = 0, end = 0; start < path.size(); start = end + 1) {
            end = std::min(path.find('/', start), path.size());
            add_string(path.substr(start, end - start));
        }
    }

    void add_to_file_tree(std::string_view path, std::uint64_t bytes) {
        constexpr std::size_t kRootBytes = 32;
        add_string(path.substr(path.rfind('/') + 1));
        add_container();
        add_string("");
        add_container();
        if (bytes == 0) return;
        add_length(bytes);
        add_string("pieces root");
        add_string_of(kRootBytes);
    }

    void add_length(std::uint64_t bytes) {
        add_string("length");
        size_.bytes += decimal_digits(bytes) + 2;
        ++size_.items;
    }

    void add_string(std::string_view text) { add_string_of(text.size()); }

    void add_string_of(std::size_t bytes) {
        size_.bytes += decimal_digits(bytes) + 1 + bytes;
        ++size_.items;
    }

    void add_container() {
        size_.bytes += 2;
        size_.items += 2;
    }

    Format format_;
    ManifestSize size_;
    std::uint64_t content_bytes_ = 0;
    std::uint64_t padded_bytes_ = 0;
};

}  // namespace

ManifestSize predict_size(const CreateOptions& options, const Walk& walk) {
    SizeCounter counter(options.format);
    for (const WalkedFile& file : walk.files) counter.add_file(file.path, file.size, false);
    counter.add_tree_entries(walk.tree_entries);
    return counter.total(choose_piece_size(options), options.chunk_index);
}

ManifestSize predict_size(const CreateOptions& options, const CreatePlan& plan) {
    SizeCounter counter(plan.format);
    for (const FileEntry& file : plan.files) counter.add_file(file.path, file.size, file.pad);
    counter.add_tree_entries(plan.tree_entries);
    return counter.total(plan.piece_size, options.chunk_index);
}

void check_ceiling(std::string_view name, const ManifestSize& size) {
    const auto refuse = [&](const std::string& needed, const std::string& limit) {
        throw Error(ExitCode::kUsage, printable(name),
                    fmt::format("too large: its manifest would have {}, and the limit is {}", needed, limit),
                    "send its parts separately, or pack small files into archives");
    };
    if (size.bytes > kMaxManifestBytes) refuse(format_size(size.bytes), format_exact_size(kMaxManifestBytes));
    if (size.items > static_cast<std::uint64_t>(kMaxManifestItems))
        refuse(count_of(size.items, "item"), std::to_string(kMaxManifestItems));
}

}  // namespace shoal::manifest
