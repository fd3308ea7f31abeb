#include "client/send/source_check.hpp"

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <string_view>
#include <system_error>

#include "common/base/error.hpp"
#include "common/fleet/secret_text.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/for_each_index.hpp"
#include "common/text/printable.hpp"

namespace shoal::client {
namespace {

constexpr std::size_t kMaxSecretBytes = 1 << 20;
constexpr std::size_t kKeyCharacters = 212;  // a minisign secret key in base64
constexpr std::size_t kMaxKeyFileBytes = 4096;

/// Looks for the key itself, so that it is also found with another comment, in UTF-16, or in a small script.
bool contains_secret_key(std::string text) {
    std::erase(text, '\0');
    constexpr std::string_view kBase64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=";
    // These encode the algorithm names with which a key begins, without and with a password.
    for (const std::string_view prefix : {"RWQAAEIy", "RWRTY0Iy"}) {
        for (std::size_t at = text.find(prefix); at != std::string::npos; at = text.find(prefix, at + 1))
            if (std::min(text.find_first_not_of(kBase64, at), text.size()) - at == kKeyCharacters)
                return true;
    }
    return false;
}

}  // namespace

SourceCheck::SourceCheck(const std::vector<std::filesystem::path>& secret_files) {
    for (const std::filesystem::path& path : secret_files) {
        std::error_code ignored;  // a pipe has been read already, and is not part of any content
        if (std::filesystem::is_regular_file(path, ignored))
            secrets_.push_back({path.string(), read_file(path, kMaxSecretBytes)});
    }
}

void SourceCheck::run(const manifest::Walk& walk) const {
    for_each_index(walk.files.size(), [&](std::size_t at) { refuse_secret(walk.files[at]); });
}

void SourceCheck::refuse_secret(const manifest::WalkedFile& file) const {
    // An earlier run has searched a cached file for keys, but may have had other secrets.
    const bool may_be_key =
        !file.cached && file.size >= fleet::kSecretLength &&
        file.size <= (file.on_disk.ends_with("fleet.toml") ? kMaxSecretBytes : kMaxKeyFileBytes);
    const bool may_be_named = std::any_of(secrets_.begin(), secrets_.end(),
                                          [&](const Secret& one) { return one.bytes.size() == file.size; });
    if (file.size == 0 || (!may_be_key && !may_be_named)) return;
    const std::string bytes = read_file(file.on_disk, kMaxSecretBytes);
    const auto refusal = [&](const std::string& what) {
        return Error(ExitCode::kUsage, printable(file.on_disk), what + ", which every receiver would get",
                     "move it out of the content, or leave it out with --exclude");
    };
    if (contains_secret_key(bytes)) throw refusal("contains a secret key");
    if (fleet::contains_secret(bytes)) throw refusal("contains a fleet's secret");
    for (const Secret& secret : secrets_)
        if (secret.bytes == bytes) throw refusal("contains the secret of " + printable(secret.path));
}

}  // namespace shoal::client
