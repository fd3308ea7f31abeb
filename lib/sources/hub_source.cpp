#include "sources/hub_source.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "common/text/parse_json.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/text.hpp"
#include "sources/remote_listing.hpp"

namespace shoal::sources {
namespace {

constexpr std::size_t kGitDigits = 40;
constexpr std::size_t kLfsDigits = 64;

}  // namespace

HubSource::HubSource(const std::string& url, std::string endpoint, std::string token, fetch::Route route)
    : url_(url),
      location_(parse_hub_url(url)),
      repository_(location_.owner + "/" + location_.repository),
      endpoint_(std::move(endpoint)),
      token_(std::move(token)),
      route_(route) {
    while (endpoint_.ends_with('/')) endpoint_.pop_back();
    if (!fetch::is_http(endpoint_) || endpoint_.find_first_of("@?#") != std::string::npos)
        throw Error(ExitCode::kUsage, "HF_ENDPOINT",
                    "must be an HTTP or HTTPS URL without a password or query",
                    "use a URL such as https://hub.fleet");
}

std::string HubSource::name() const {
    const std::string& path = location_.path;
    return path.empty() ? location_.repository : path.substr(path.rfind('/') + 1);
}

std::string HubSource::identity() const {
    return fmt::format("{}/{}/{}/{}", endpoint_, location_.type, repository_, location_.path);
}

RemoteFile HubSource::at_hub(const std::string& target) const {
    RemoteFile file{url_, endpoint_ + target,
                    "check the name; for a private or gated repository, set HF_TOKEN or run 'hf auth login'"};
    file.listed = true;
    if (!token_.empty())
        file.no_key_advice = "check the name, and that the token is valid and has access to the repository";
    // libcurl drops this header when a redirect changes the scheme, host or port.
    file.authorize = [this](fetch::HttpRequest& request) {
        request.route = route_;
        if (!token_.empty()) request.headers.push_back("Authorization: Bearer " + token_);
    };
    return file;
}

std::vector<std::string> HubSource::pin_commit(const Stopped& stopped) {
    const std::string target = fmt::format("/api/{}/{}/revision/{}", location_.type, repository_,
                                           percent_encoded(location_.revision));
    const nlohmann::json info = parse_json(read_document(at_hub(target), stopped).body);
    commit_ = info.at("sha").get<std::string>();
    if (!is_lower_hex(commit_, kGitDigits) ||
        (is_lower_hex(location_.revision, kGitDigits) && commit_ != location_.revision))
        throw invalid_listing(url_, "it names the commit " + commit_);
    std::vector<std::string> paths;
    if (info.contains("siblings"))
        for (const nlohmann::json& file : info.at("siblings"))
            paths.push_back(file.at("rfilename").get<std::string>());
    return paths;
}

std::vector<manifest::WalkedFile> HubSource::list_directory(bool recursive, const Stopped& stopped) const {
    std::string target = fmt::format("/api/{}/{}/tree/{}/{}", location_.type, repository_, commit_,
                                     percent_encoded(directory_, "/"));
    target.back() = '?';
    std::vector<manifest::WalkedFile> files;
    std::set<std::string> asked;
    for (std::optional<std::string> query = fmt::format("recursive={}&expand=false", recursive); query;) {
        if (query->empty() || !asked.insert(*query).second)
            throw invalid_listing(url_, "a page does not lead to the next one");
        const fetch::HttpAnswer page = read_document(at_hub(target + *query), stopped);
        const nlohmann::json entries = parse_json(page.body);
        if (!entries.is_array()) throw invalid_listing(url_, "a page is not a list");
        for (const nlohmann::json& entry : entries) {
            if (entry.at("type") == "directory") continue;
            const bool lfs = entry.contains("lfs") && !entry.at("lfs").is_null();
            const nlohmann::json& blob = lfs ? entry.at("lfs") : entry;
            const auto path = entry.at("path").get<std::string>();
            const auto id = blob.at("oid").get<std::string>();
            if (!path.starts_with(directory_)) throw invalid_listing(url_, path + " is in another directory");
            if (!is_lower_hex(id, lfs ? kLfsDigits : kGitDigits))
                throw Error(ExitCode::kFailed, url_, "the hub lists no digest for " + path,
                            at_hub({}).no_key_advice);
            files.push_back(
                listed_file(path.substr(directory_.size()), blob.at("size").get<std::uint64_t>(), id));
        }
        query = next_page_query(page.head);
    }
    return files;
}

manifest::Walk HubSource::list(const manifest::WalkOptions& options, const Stopped& stopped) try {
    const std::vector<std::string> expected = pin_commit(stopped);
    const std::string& path = location_.path;
    const bool single_file = !path.empty() && std::ranges::count(expected, path) > 0;
    if (single_file) refuse_filters(url_, options);
    directory_ = single_file || path.empty() ? path.substr(0, path.rfind('/') + 1) : path + "/";
    std::vector<manifest::WalkedFile> files = list_directory(!single_file, stopped);
    if (single_file) std::erase_if(files, [&](const auto& file) { return full_path(file) != path; });
    versions_.clear();
    for (const manifest::WalkedFile& file : files) versions_[full_path(file)] = file.version;
    for (const std::string& one : expected)
        if ((single_file ? one == path : one.starts_with(directory_)) && !versions_.contains(one))
            throw invalid_listing(url_, one + " is missing");
    if (single_file) return {true, {files.front()}, {}, {}};
    return select_files(url_, std::move(files), options);
} catch (const nlohmann::json::exception&) {
    throw invalid_listing(url_, "it is not the JSON of a Hugging Face hub");
}

void HubSource::read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size,
                     const hashing::ByteSink& sink, const Stopped& stopped) const {
    RemoteFile remote =
        at_hub(fmt::format("{}/{}/resolve/{}/{}", location_.type == "models" ? "" : "/datasets", repository_,
                           commit_, percent_encoded(full_path(file), "/")));
    remote.label = url_ + ": " + file.path;
    if (const auto known = versions_.find(full_path(file));
        known == versions_.end() || known->second != file.version)
        throw Error(ExitCode::kMismatch, remote.label, "the file has changed");
    if (size == 0) return;
    const std::uint64_t end = offset + size;
    const auto read_rest = [&](const RemoteFile& from) {
        const auto take = [&](std::string_view bytes) {
            sink(bytes);
            offset += bytes.size();
        };
        download(from, {file.size, {}, {}}, offset, end, take, stopped);
    };
    if (size == file.size) return read_rest(remote);

    RemoteFile redirected = remote;
    redirected.authorize = nullptr;
    {
        const Lock lock(mutex_);
        redirected.url = redirects_[file.version];
    }
    try {
        if (!redirected.url.empty()) return read_rest(redirected);
    } catch (const Refused&) {
        // Its signature has expired.
    }
    remote.on_content = [&](const fetch::HttpHead& head) {
        const Lock lock(mutex_);
        if (!head.url.starts_with(endpoint_ + "/")) redirects_[file.version] = head.url;
    };
    read_rest(remote);
}

FileDigest HubSource::digest(const manifest::WalkedFile& file) const {
    return {file.version.size() == kLfsDigits ? FileDigest::Kind::kSha256 : FileDigest::Kind::kGitBlob,
            file.version};
}

}  // namespace shoal::sources
