#include "sources/hub_location.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/env_variable.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/text.hpp"
#include "sources/remote_file.hpp"
#include "sources/remote_listing.hpp"

namespace shoal::sources {
namespace {

bool is_hub_name(const std::string& name) {
    return !path_problem(name) && percent_encoded(name) == name;
}

std::string hub_token_file() {
    const auto value_or = [](const char* name, const std::string& fallback) {
        const std::string value = env_variable({name});
        return value.empty() ? fallback : value;
    };
    const std::string home = value_or("HF_HOME", value_or("XDG_CACHE_HOME", "~/.cache") + "/huggingface");
    const std::string file = value_or("HF_TOKEN_PATH", home + "/token");
    return file.starts_with("~/") ? env_variable({"HOME"}) + file.substr(1) : file;
}

/// Returns what follows the endpoint and its slash.
std::optional<std::string_view> below(std::string_view url, std::string_view endpoint) {
    while (endpoint.ends_with('/')) endpoint.remove_suffix(1);
    if (!url.starts_with(endpoint) || !url.substr(endpoint.size()).starts_with('/')) return std::nullopt;
    return url.substr(endpoint.size() + 1);
}

bool has_type(std::string_view path) {
    return path.starts_with("datasets/") || path.starts_with("models/") || path.starts_with("spaces/") ||
           path.starts_with("kernels/");
}

/// Removes the rest of refs/pr/N or refs/convert/NAME from a path, and appends it to the revision.
void complete_ref(std::string& revision, std::string_view& path) {
    if (revision == "refs" && (path.starts_with("pr/") || path.starts_with("convert/")))
        for (int part = 0; part < 2; ++part) revision.append("/").append(take_until(path, '/'));
}

}  // namespace

HubLocation parse_hub_url(const std::string& url) {
    HubLocation location;
    std::string_view rest = url;
    rest.remove_prefix(url.starts_with("hf://") ? std::string_view("hf://").size() : url.size());
    if (rest.ends_with('/')) rest.remove_suffix(1);
    if (rest.starts_with("buckets/"))
        throw Error(ExitCode::kUsage, without_query(url), "storage buckets of the hub are not supported",
                    "download the content with 'hf' first");
    if (has_type(rest)) location.type = take_until(rest, '/');
    location.owner = take_until(rest, '/');
    const std::string_view name = take_until(rest, '/');
    const std::size_t at = name.find('@');
    location.repository = name.substr(0, at);
    if (at != std::string_view::npos) location.revision = percent_decoded(name.substr(at + 1)).value_or("");
    complete_ref(location.revision, rest);
    location.path = rest;
    if (!is_hub_name(location.owner) || !is_hub_name(location.repository) ||
        path_problem(location.revision) || (!rest.empty() && path_problem(rest)))
        throw Error(ExitCode::kUsage, without_query(url), "not a valid Hugging Face URL",
                    "use the form hf://[datasets/]ORG/REPO[@REV][/PATH]");
    return location;
}

bool is_at_hub(const std::string& url, const std::string& endpoint) {
    return below(url, endpoint).has_value();
}

std::optional<std::string> hub_url_of_page(const std::string& url, const std::string& endpoint) {
    const std::string_view page = std::string_view(url).substr(0, url.find_first_of("?#"));
    std::optional<std::string_view> target = below(page, endpoint);
    for (const char* hub : {"https://huggingface.co", "https://www.huggingface.co", "https://hf.co"})
        if (!target) target = below(page, hub);
    if (!target || target->starts_with("api/")) return std::nullopt;
    std::string_view rest = *target;
    const std::string type = has_type(rest) ? std::string(take_until(rest, '/')) + "/" : "";
    const std::string_view owner = take_until(rest, '/');
    const std::string_view repository = take_until(rest, '/');
    const std::string_view view = take_until(rest, '/');
    if (!is_hub_name(std::string(owner)) || !is_hub_name(std::string(repository))) return std::nullopt;
    const std::string name = fmt::format("hf://{}{}/{}", type, owner, repository);
    if (view.empty()) return name;
    if (view != "blob" && view != "tree" && view != "commit") return std::nullopt;
    std::string revision(take_until(rest, '/'));
    complete_ref(revision, rest);
    const std::string path = percent_decoded(rest).value_or(std::string(rest));
    return fmt::format("{}@{}{}{}", name, revision, path.empty() ? "" : "/", path);
}

fetch::Authorize hub_authorization(const std::string& token) {
    if (token.empty()) return nullptr;
    return
        [token](fetch::HttpRequest& request) { request.headers.push_back("Authorization: Bearer " + token); };
}

std::string hub_endpoint_of_environment() {
    const std::string endpoint = env_variable({"HF_ENDPOINT"});
    return endpoint.empty() ? "https://huggingface.co" : endpoint;
}

std::string hub_token_of_environment() {
    constexpr std::size_t kMaxTokenBytes = 1U << 16;
    std::string text = env_variable({"HF_TOKEN", "HUGGING_FACE_HUB_TOKEN"});
    std::string from = "HF_TOKEN";
    if (std::error_code error; text.empty() && std::filesystem::exists(hub_token_file(), error)) {
        from = hub_token_file();
        text = read_file(from, kMaxTokenBytes);
    }
    const std::string_view token = trimmed(text);
    if (!std::ranges::all_of(token, [](char c) { return c > ' ' && c <= '~'; }))
        throw Error(ExitCode::kUsage, from, "contains characters that no token has", "copy the token again");
    return std::string(token);
}

}  // namespace shoal::sources
