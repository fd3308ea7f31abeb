#include "sources/hub_location.hpp"

#include <algorithm>

#include "common/posix/file_io.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/text.hpp"
#include "sources/remote_listing.hpp"
#include "sources/variables.hpp"

namespace shoal::sources {
namespace {

bool is_hub_name(const std::string& name) {
    return !path_problem(name) && percent_encoded(name) == name;
}

std::string hub_token_file() {
    const auto value_or = [](const char* name, const std::string& fallback) {
        const std::string value = variable({name});
        return value.empty() ? fallback : value;
    };
    const std::string home = value_or("HF_HOME", value_or("XDG_CACHE_HOME", "~/.cache") + "/huggingface");
    const std::string file = value_or("HF_TOKEN_PATH", home + "/token");
    return file.starts_with("~/") ? variable({"HOME"}) + file.substr(1) : file;
}

}  // namespace

HubLocation parse_hub_url(const std::string& url) {
    HubLocation location;
    std::string_view rest = url;
    rest.remove_prefix(url.starts_with("hf://") ? std::string_view("hf://").size() : url.size());
    if (rest.ends_with('/')) rest.remove_suffix(1);
    if (rest.starts_with("datasets/") || rest.starts_with("models/")) location.type = take_until(rest, '/');
    location.owner = take_until(rest, '/');
    const std::string_view name = take_until(rest, '/');
    const std::size_t at = name.find('@');
    location.repository = name.substr(0, at);
    if (at != std::string_view::npos) location.revision = percent_decoded(name.substr(at + 1)).value_or("");
    if (location.revision == "refs" && (rest.starts_with("pr/") || rest.starts_with("convert/")))
        for (int part = 0; part < 2; ++part) location.revision.append("/").append(take_until(rest, '/'));
    location.path = rest;
    if (!is_hub_name(location.owner) || !is_hub_name(location.repository) ||
        path_problem(location.revision) || (!rest.empty() && path_problem(rest)))
        throw Error(ExitCode::kUsage, url, "not a valid Hugging Face URL",
                    "use the form hf://[datasets/]ORG/REPO[@REV][/PATH]");
    return location;
}

std::string hub_endpoint_of_environment() {
    const std::string endpoint = variable({"HF_ENDPOINT"});
    return endpoint.empty() ? "https://huggingface.co" : endpoint;
}

std::string hub_token_of_environment() {
    constexpr std::size_t kMaxTokenBytes = 1U << 16;
    std::string text = variable({"HF_TOKEN", "HUGGING_FACE_HUB_TOKEN"});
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
