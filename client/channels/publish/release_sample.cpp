#include "client/channels/publish/release_sample.hpp"

#include <nlohmann/json.hpp>

#include "client/content/existing_content.hpp"
#include "client/send/hash_file.hpp"
#include "common/text/hex.hpp"
#include "hashing/chunks/sample.hpp"

namespace shoal::client {

namespace {

constexpr std::string_view kSampleTitle = "shoal sample 1\n";
constexpr std::uint64_t kMinSampledBytes = 32U << 20;

}  // namespace

void save_release_sample(const std::filesystem::path& file, const manifest::Manifest& manifest,
                         const std::filesystem::path& root) {
    if (manifest.total_size < kMinSampledBytes) return;
    const hashing::Content content = content_of(manifest, root);
    // Padding would match that of any other release.
    std::vector<chunks::ByteRange> files;
    for (std::size_t index = 0; index < content.files().size(); ++index)
        if (!content.files()[index].pad)
            files.push_back({content.offset(index), content.files()[index].size});
    const chunks::Sample sample = chunks::take_sample(content, files);
    nlohmann::json body{{"info_hash", manifest.info_hash_v1}, {"window_bytes", sample.window_bytes}};
    for (const std::string& window : sample.windows)
        body["windows"].push_back(
            nlohmann::json::binary(std::vector<std::uint8_t>(window.begin(), window.end())));
    write_hash_file(file, kSampleTitle, body);
}

bool is_all_new(const hashing::Content& changed, const channel::Release* current,
                const std::filesystem::path& file) {
    if (changed.size() < kMinSampledBytes) return false;
    // Too little could be reused to pay for the chunk ids.
    if (current == nullptr || static_cast<std::uint64_t>(current->size) < changed.size() / 64) return true;
    // A smaller part of the release may lie between two windows of its sample.
    if (changed.size() < static_cast<std::uint64_t>(current->size) / 2) return false;
    chunks::Sample sample;
    try {
        const nlohmann::json body = read_hash_file(file, kSampleTitle);
        if (current->info_hash_v1 != from_hex<20>(body.at("info_hash").get<std::string>())) return false;
        sample.window_bytes = body.at("window_bytes");
        for (const nlohmann::json& window : body.at("windows"))
            sample.windows.emplace_back(window.get_binary().begin(), window.get_binary().end());
    } catch (const std::exception&) {  // another machine has published it
        return false;
    }
    return chunks::share_found(sample, changed, nullptr) == 0;
}

}  // namespace shoal::client
