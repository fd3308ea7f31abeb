#include "client/content/verified_note.hpp"

#include <fmt/format.h>
#include <sys/xattr.h>

#include <array>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <string_view>

#include "client/content/content_watch.hpp"
#include "client/content/existing_content.hpp"
#include "client/content/resume_record.hpp"
#include "common/base/error.hpp"
#include "common/base/time_of_day.hpp"
#include "common/posix/file_io.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

constexpr const char* kAttribute = "user.shoal.verified";
// Setting the attribute changes the file's own time too.
constexpr std::int64_t kNoting = 1'000'000'000;  // nanoseconds

/// What the note says, apart from when it was made.
std::string facts_of(const manifest::Manifest& manifest, const fs::path& content) {
    return fmt::format("{} {:x} {}", manifest.info_hash(), ContentWatch(manifest, content).mark(),
                       boot_of_machine());
}

bool written_since(std::int64_t noted_ns, const manifest::Manifest& manifest, const fs::path& content) {
    for (const manifest::FileEntry& file : manifest.files) {
        if (file.pad) continue;
        const auto stamp = stamp_of(file_path(manifest, file, content));
        if (!stamp || stamp->changed_ns > noted_ns + kNoting) return true;
    }
    return false;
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

void note_verified(const manifest::Manifest& manifest, const fs::path& content) {
    const auto now = std::chrono::duration_cast<std::chrono::nanoseconds>(time_of_day().time_since_epoch());
    const std::string note = fmt::format("{} {}", now.count(), facts_of(manifest, content));
    // Without the note the content is read again, and nothing else.
    static_cast<void>(::lsetxattr(content.c_str(), kAttribute, note.data(), note.size(), 0));
}

bool is_noted_verified(const manifest::Manifest& manifest, const fs::path& content) {
    std::array<char, 512> buffer{};
    const ssize_t size = ::lgetxattr(content.c_str(), kAttribute, buffer.data(), buffer.size());
    if (size <= 0 || boot_of_machine().empty()) return false;
    const std::string_view note(buffer.data(), static_cast<std::size_t>(size));
    std::int64_t noted_ns = 0;
    const auto [end, error] = std::from_chars(note.data(), note.data() + note.size(), noted_ns);
    if (error != std::errc{}) return false;
    const std::string_view facts = note.substr(static_cast<std::size_t>(end - note.data()));
    return facts == " " + facts_of(manifest, content) && !written_since(noted_ns, manifest, content);
}

}  // namespace shoal::client
