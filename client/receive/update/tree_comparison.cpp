#include "client/receive/update/tree_comparison.hpp"

#include <algorithm>
#include <fstream>
#include <system_error>
#include <utility>
#include <vector>

#include "client/content/hard_links.hpp"
#include "client/receive/update/directories.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

bool have_equal_bytes(const fs::path& one, const fs::path& other,
                      const manifest::CreateProgressFunction& progress) {
    std::error_code error;
    const std::uint64_t size = fs::file_size(one, error);
    if (error || size != fs::file_size(other, error)) return false;
    if (fs::equivalent(one, other, error)) return true;
    std::ifstream first(one, std::ios::binary);
    std::ifstream second(other, std::ios::binary);
    constexpr std::uint64_t kBlockBytes = 256 << 10;
    std::string expected;
    std::string found;
    for (std::uint64_t done = 0; done < size; done += expected.size()) {
        if (progress && !progress({done, size}))
            throw Error(ExitCode::kInterrupted, one.string(), "interrupted");
        expected.resize(std::min(kBlockBytes, size - done));
        found.resize(expected.size());
        if (!first.read(expected.data(), std::ssize(expected)) ||
            !second.read(found.data(), std::ssize(found)) || expected != found)
            return false;
    }
    return true;
}

UnchangedFiles find_unchanged_files(const manifest::Manifest& manifest, const fs::path& staged,
                                    const fs::path& live, const manifest::CreateProgressFunction& progress) {
    UnchangedFiles unchanged;
    std::uint64_t done = 0;
    const auto report = [&](const manifest::CreateProgress& file) {
        return !progress || progress({done + file.bytes_done, manifest.total_size});
    };
    for (const manifest::FileEntry& file : manifest.files) {
        if (file.pad || file.size == 0) continue;
        const std::string existing = text_below(live, file.path);
        const auto stamp = content_stamp(existing);
        if (stamp && stamp->size == file.size &&
            have_equal_bytes(existing, text_below(staged, file.path), report))
            unchanged.emplace(file.path, *stamp);
        done += file.size;
    }
    return unchanged;
}

bool can_stay(const fs::path& staged, const fs::path& live, const std::string& path,
              const UnchangedFiles& unchanged) {
    const std::string existing = text_below(live, path);
    const auto wanted = link_status(text_below(staged, path));
    const auto found = link_status(existing);
    if (!wanted || !found || (wanted->st_mode & S_IFMT) != (found->st_mode & S_IFMT)) return false;
    if (S_ISDIR(found->st_mode)) return may_keep_directory(existing);
    if (std::error_code error; S_ISLNK(found->st_mode))
        return fs::read_symlink(existing, error).native() == fs::read_symlink(staged / path, error).native();
    if (((wanted->st_mode ^ found->st_mode) & S_IXUSR) != 0 || wanted->st_size != found->st_size)
        return false;
    const auto compared = unchanged.find(path);
    return found->st_size == 0 ||
           (compared != unchanged.end() && compared->second == content_stamp(existing));
}

UpdatePlan plan_exact_update(const fs::path& staged, const fs::path& live, const UnchangedFiles& unchanged) {
    UpdatePlan::Paths incoming;
    UpdatePlan::Paths outgoing;
    for (std::vector<std::string> pending{""}; !pending.empty();) {
        const std::string path = std::move(pending.back());
        pending.pop_back();
        if (!can_stay(staged, live, path, unchanged)) {
            incoming.insert(path);
        } else if (const fs::path directory = path_below(staged, path);
                   fs::is_directory(fs::symlink_status(directory))) {
            const std::vector<std::string> names = names_in(directory);
            for (const std::string& name : names) pending.push_back(child_of(path, name));
            for (const std::string& name : names_in(path_below(live, path)))
                if (!std::ranges::binary_search(names, name)) outgoing.insert(child_of(path, name));
        }
    }
    return plan_update(std::move(incoming), std::move(outgoing));
}

}  // namespace shoal::client
