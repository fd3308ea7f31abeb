#include "client/remote/preheat/image.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/utsname.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "common/text/parse_json.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"

namespace shoal::remote {
namespace {

bool is_repository_component(std::string_view text) {
    return !text.empty() && text.front() != '.' &&
           text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789._-") == std::string_view::npos;
}

std::string host_platform() {
    utsname names{};
    ::uname(&names);
    const std::string machine = names.machine;
    return "linux/" + (machine == "x86_64" ? "amd64" : machine == "aarch64" ? "arm64" : machine);
}

std::string platform_name(const nlohmann::json& platform) {
    const std::string variant = platform.value("variant", "");
    return platform.value("os", "") + "/" + platform.value("architecture", "") +
           (variant.empty() ? "" : "/" + variant);
}

/// The digests in an index for one platform. An entry that names no platform suits all.
std::vector<std::string> manifests_for(const nlohmann::json& entries, const std::string& wanted,
                                       const std::string& label) {
    std::vector<std::string> digests;
    std::set<std::string> others;
    for (const nlohmann::json& entry : entries) {
        const std::string name = entry.contains("platform") ? platform_name(entry["platform"]) : wanted;
        if (wanted == "all" || (name + "/").starts_with(wanted + "/"))
            digests.push_back(entry.at("digest").get<std::string>());
        else
            others.insert(printable(name));
    }
    if (digests.empty())
        throw Error(ExitCode::kUsage, label, "has no image for " + wanted,
                    fmt::format("pass --platform with one of: {}", fmt::join(others, ", ")));
    return digests;
}

void add_blob(BlobSizes& blobs, const nlohmann::json& descriptor) {
    // A layer with URLs is not stored in the registry.
    if (descriptor.value("urls", nlohmann::json()).empty())
        blobs[descriptor.at("digest").get<std::string>()] = descriptor.at("size").get<std::uint64_t>();
}

}  // namespace

ImageReference parse_image(const std::string& text) {
    std::string_view digest = text;
    std::string_view rest = take_until(digest, '@');
    ImageReference image;
    image.registry = take_until(rest, '/');
    image.repository = take_until(rest, ':');
    image.version = !digest.empty() ? digest : !rest.empty() ? rest : "latest";
    if (image.registry.empty() || text.ends_with(':') || text.ends_with('@') ||
        image.version.starts_with('.') ||
        !std::ranges::all_of(split_at(image.repository, '/'), is_repository_component))
        throw Error(ExitCode::kUsage, text, "is not the full name of an image or a model",
                    "write NAME/REPOSITORY:TAG, NAME/REPOSITORY@DIGEST or hf://ORG/REPO");
    if (image.registry == "docker.io" && !image.repository.contains('/'))
        image.repository.insert(0, "library/");
    return image;
}

BlobSizes image_blobs(RegistryClient& registry, const std::string& version,
                      std::vector<std::string> platforms) {
    constexpr std::size_t kMaxManifests = 1000;
    if (platforms.empty()) platforms.push_back(host_platform());
    BlobSizes blobs;
    std::vector<std::string> versions{version};
    try {
        for (std::size_t i = 0; i < versions.size(); ++i) {
            if (versions.size() > kMaxManifests)
                throw Error(ExitCode::kFailed, registry.label(), "has too many manifests");
            const nlohmann::json document = parse_json(registry.manifest(versions[i]));
            if (document.contains("manifests")) {
                for (const std::string& platform : platforms) {
                    const auto more = manifests_for(document["manifests"], platform, registry.label());
                    versions.insert(versions.end(), more.begin(), more.end());
                }
            } else {
                add_blob(blobs, document.at("config"));
                for (const nlohmann::json& layer : document.at("layers")) add_blob(blobs, layer);
            }
        }
    } catch (const nlohmann::json::exception&) {
        throw Error(ExitCode::kFailed, registry.label(), "has no valid OCI or Docker schema 2 manifest");
    }
    return blobs;
}

}  // namespace shoal::remote
