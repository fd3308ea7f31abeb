#include "client/content/verified_note.hpp"

#include <fmt/format.h>
#include <sys/xattr.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string_view>

#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/file_stamp.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

constexpr const char* kAttribute = "user.shoal.verified";
// A note allows ctimes up to this long after the time that it holds.
constexpr std::int64_t kNoting = 1'000'000'000;  // nanoseconds

/// What the note says, apart from when it was made.
std::string facts_of(const manifest::Manifest& manifest, const ContentWatch& files) {
    return fmt::format("{} {:x} {}", manifest.info_hash(), files.mark(), boot_of_machine());
}

/// Returns the latest ctime of the files, or nothing if one is missing.
std::optional<std::int64_t> last_change(const manifest::Manifest& manifest, const fs::path& content) {
    std::int64_t last = 0;
    for (const manifest::FileEntry& file : manifest.files) {
        if (file.pad) continue;
        const auto stamp = stamp_of(file_path(manifest, file, content));
        if (!stamp) return std::nullopt;
        last = std::max(last, stamp->changed_ns);
    }
    return last;
}

bool written_since(std::int64_t noted_ns, const manifest::Manifest& manifest, const fs::path& content) {
    const auto last = last_change(manifest, content);
    return !last || *last - kNoting > noted_ns;
}

}  // namespace

std::string boot_of_machine() {
    try {
        constexpr std::size_t kMost = 100;
        return read_file("/proc/sys/kernel/random/boot_id", kMost);
    } catch (const Error&) {
        return {};
    }
}

bool is_current_boot(const std::string& boot) {
    return !boot.empty() && boot == boot_of_machine();
}

void note_verified(const manifest::Manifest& manifest, const fs::path& content,
                   const ContentWatch& verified) {
    // Setting the attribute changes the ctime of a single file, so the note has to predict that time.
    const std::int64_t margin_ns = manifest.single_file ? 10'000'000 : 0;
    constexpr int kMaxTries = 5;
    const std::string facts = facts_of(manifest, verified);
    for (int tries = 0; tries < kMaxTries; ++tries) {
        const std::int64_t noted_ns = last_change(manifest, content).value_or(0) + margin_ns - kNoting;
        const std::string note = fmt::format("{} {}", noted_ns, facts);
        // Without the note the content is read again, and nothing else.
        if (::lsetxattr(content.c_str(), kAttribute, note.data(), note.size(), 0) != 0) return;
        if (!manifest.single_file || !written_since(noted_ns, manifest, content)) return;
    }
}

bool is_noted_verified(const manifest::Manifest& manifest, const fs::path& content) {
    std::array<char, 512> buffer{};
    const ssize_t size = ::lgetxattr(content.c_str(), kAttribute, buffer.data(), buffer.size());
    if (size <= 0 || boot_of_machine().empty() || hides_mapped_writes(content)) return false;
    const std::string_view note(buffer.data(), static_cast<std::size_t>(size));
    std::int64_t noted_ns = 0;
    const auto [end, error] = std::from_chars(note.data(), note.data() + note.size(), noted_ns);
    if (error != std::errc{}) return false;
    const std::string_view facts = note.substr(static_cast<std::size_t>(end - note.data()));
    return facts == " " + facts_of(manifest, ContentWatch(manifest, content)) &&
           !written_since(noted_ns, manifest, content);
}

}  // namespace shoal::client
