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

constexpr const char* kNoHubJson = "it is not the JSON of a Hugging Face hub";

HubFile parse_hub_file(const nlohmann::json& entry) {
    const auto has = [&](const char* name) { return entry.contains(name) && !entry.at(name).is_null(); };
    const auto text = [&](const char* name) { return has(name) ? entry.at(name).get<std::string>() : ""; };
    const nlohmann::json& blob = has("lfs") ? entry.at("lfs") : entry;
    HubFile file{entry.at("path").get<std::string>(), blob.at("size").get<std::uint64_t>(), text("oid"),
                 has("lfs") ? blob.at("oid").get<std::string>() : "", text("xetHash")};
    if (!is_lower_hex(file.xet_hash, kLfsDigits)) file.xet_hash.clear();
    return file;
}

const std::string& version_of_file(const HubFile& file) {
    return file.lfs_sha256.empty() ? file.blob_id : file.lfs_sha256;
}

}  // namespace

HubSource::HubSource(const std::string& url, std::string endpoint, std::string token, bool is_mirror)
    : url_(url),
      location_(parse_hub_url(url)),
      repository_(location_.owner + "/" + location_.repository),
      endpoint_(std::move(endpoint)),
      token_(std::move(token)),
      route_(is_mirror ? fetch::Route::kDirect : fetch::Route::kFile),
      gate_(std::make_shared<RequestGate>(!is_mirror)) {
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
    file.route = route_;
    file.gate = gate_;
    if (token_.empty()) return file;
    file.no_key_advice = "check the name, and that the token is valid and has access to the repository";
    file.authorize = hub_authorization(token_);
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

std::vector<HubFile> HubSource::list_directory(const std::string& directory, bool recursive,
                                               const Stopped& stopped) const try {
    std::string target = fmt::format("/api/{}/{}/tree/{}/{}", location_.type, repository_, commit_,
                                     percent_encoded(directory, "/"));
    target.back() = '?';
    std::vector<HubFile> files;
    std::set<std::string> asked;
    for (std::optional<std::string> query = fmt::format("recursive={}&expand=false", recursive); query;) {
        if (query->empty() || !asked.insert(*query).second)
            throw invalid_listing(url_, "a page does not lead to the next one");
        const fetch::HttpAnswer page = read_document(at_hub(target + *query), stopped);
        const nlohmann::json entries = parse_json(page.body);
        if (!entries.is_array()) throw invalid_listing(url_, "a page is not a list");
        for (const nlohmann::json& entry : entries) {
            if (entry.at("type") == "directory") continue;
            const HubFile& file = files.emplace_back(parse_hub_file(entry));
            if (!file.path.starts_with(directory))
                throw invalid_listing(url_, file.path + " is in another directory");
            if (!is_lower_hex(version_of_file(file), file.lfs_sha256.empty() ? kGitDigits : kLfsDigits))
                throw Error(ExitCode::kFailed, url_, "the hub lists no digest for " + file.path,
                            at_hub({}).no_key_advice);
        }
        query = next_page_query(page.head);
    }
    return files;
} catch (const nlohmann::json::exception&) {
    throw invalid_listing(url_, kNoHubJson);
}

std::vector<HubFile> HubSource::list_repository(const Stopped& stopped) const {
    return location_.path.empty() ? files_ : list_directory("", true, stopped);
}

bool HubSource::list_path(bool is_known_file, const Stopped& stopped) {
    const std::string& path = location_.path;
    const auto list_file = [&] {
        directory_ = path.substr(0, path.rfind('/') + 1);
        files_ = list_directory(directory_, false, stopped);
        std::erase_if(files_, [&](const HubFile& file) { return file.path != path; });
        return !files_.empty();
    };
    if (is_known_file) {
        list_file();
        return true;
    }
    directory_ = path.empty() ? "" : path + "/";
    try {
        files_ = list_directory(directory_, true, stopped);
        return false;
    } catch (const Refused& refused) {
        // The hub shortens the paths that it reports for a large repository, so this may still be a file.
        if (path.empty() || refused.status() != 404 || !list_file()) throw;
        return true;
    }
}

manifest::Walk HubSource::list(const manifest::WalkOptions& options, const Stopped& stopped) try {
    const std::vector<std::string> expected = pin_commit(stopped);
    const std::string& path = location_.path;
    const bool single_file = list_path(!path.empty() && std::ranges::count(expected, path) > 0, stopped);
    if (single_file) refuse_filters(url_, options);
    std::vector<manifest::WalkedFile> files;
    versions_.clear();
    for (const HubFile& file : files_) {
        files.push_back(listed_file(file.path.substr(directory_.size()), file.size, version_of_file(file)));
        versions_[file.path] = version_of_file(file);
    }
    for (const std::string& one : expected)
        if ((single_file ? one == path : one.starts_with(directory_)) && !versions_.contains(one))
            throw invalid_listing(url_, one + " is missing");
    if (single_file) return {true, {files.front()}, {}, {}};
    return select_files(url_, std::move(files), options);
} catch (const nlohmann::json::exception&) {
    throw invalid_listing(url_, kNoHubJson);
}

RemoteFile HubSource::content(const manifest::WalkedFile& file, bool in_ranges,
                              const Stopped& stopped) const {
    RemoteFile remote =
        at_hub(fmt::format("{}/{}/resolve/{}/{}", location_.type == "models" ? "" : "/" + location_.type,
                           repository_, commit_, percent_encoded(full_path(file), "/")));
    remote.label = url_ + ": " + file.path;
    if (const auto known = versions_.find(full_path(file));
        known == versions_.end() || known->second != file.version)
        throw Error(ExitCode::kMismatch, remote.label, "the file has changed");
    if (!in_ranges) return remote;
    {
        const Lock lock(mutex_);
        std::shared_ptr<Redirect>& redirect = redirects_[file.version];
        if (!redirect) redirect = std::make_shared<Redirect>();
        remote.redirect = redirect;
    }
    if (!remote.redirect->target().empty()) return remote;
    try {
        // The hub signs the address for the range of the request, so this one has none.
        remote.redirect->set_target(read_head(remote, {}, stopped).url);
    } catch (const Refused& refused) {
        if (!refused.is_final()) throw;
        remote.redirect->set_target(remote.url);  // a proxy may refuse only HEAD
    }
    return remote;
}

bool HubSource::accepts_ranges(const manifest::WalkedFile& file, const Stopped& stopped) const {
    return is_partial(read_beginning(content(file, true, stopped), stopped).head);
}

void HubSource::read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size,
                     const hashing::ByteSink& sink, const Stopped& stopped) const {
    const RemoteFile remote = content(file, size > 0 && size < file.size, stopped);
    if (size > 0) download(remote, {file.size, {}, {}}, offset, offset + size, sink, stopped);
}

FileDigest HubSource::digest(const manifest::WalkedFile& file) const {
    return {file.version.size() == kLfsDigits ? FileDigest::Kind::kSha256 : FileDigest::Kind::kGitBlob,
            file.version};
}

}  // namespace shoal::sources
