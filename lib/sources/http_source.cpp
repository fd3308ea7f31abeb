#include "sources/http_source.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <utility>

#include "common/base/env_variable.hpp"
#include "common/net/url.hpp"
#include "common/text/percent_encoding.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"
#include "sources/hub_location.hpp"
#include "sources/remote_listing.hpp"
#include "sources/remote_request.hpp"
#include "sources/web_address.hpp"

namespace shoal::sources {
namespace {

/// If each attempt reaches one of ten replicas at random, one search in a thousand fails.
constexpr int kAttemptsAmongReplicas = 64;

}  // namespace

HttpSource::HttpSource(const std::string& url, bool seeded)
    : url_(url), seeded_(seeded), max_attempts_(kAttemptsAmongReplicas) {
    const UrlText parts = split_url(url).value_or(UrlText{});
    if (parts.authority.empty())
        throw Error(ExitCode::kUsage, without_query(url), "the URL has no host",
                    "use the form https://host/file");
    if (const std::size_t at = parts.authority.rfind('@'); at != std::string::npos) {
        if (!seeded)
            throw Error(ExitCode::kUsage, "the content URL",
                        "contains a user name or password, which the manifest would publish",
                        "use a public URL, or 'shoal share', which downloads and seeds the file");
        const std::string_view password = parts.authority.substr(0, at);
        password_ = percent_decoded(password).value_or(std::string(password));
        url_ = fmt::format("{}://{}", parts.scheme, parts.rest.substr(at + 1));
    }
    if (url_.contains('#'))
        throw Error(ExitCode::kUsage, without_query(url_),
                    "the URL has a fragment, which is never sent to the server",
                    "remove the '#' and everything after it");
    const std::string_view path = parts.target.substr(0, parts.target.find('?'));
    name_ = path.substr(path.rfind('/') + 1);
    if (name_.empty())
        throw Error(ExitCode::kUsage, without_query(url_), "the URL refers to a directory",
                    "pass the URL of one file, or create the torrent from a local copy of the directory with "
                    "--web-seed");
    name_ = percent_decoded(name_).value_or(name_);
}

std::string HttpSource::identity() const {
    return without_signature(url_);
}

std::function<void(fetch::HttpRequest&)> HttpSource::stored_credentials() const {
    if (is_at_hub(url_, hub_endpoint_of_environment())) return hub_authorization(hub_token_of_environment());
    if (std::error_code error; !std::filesystem::exists(env_variable({"HOME"}) + "/.netrc", error))
        return nullptr;
    return [](fetch::HttpRequest& request) { request.netrc = true; };
}

HttpSource::Access HttpSource::probe(const Stopped& stopped) {
    if (!password_.empty())
        return probe_with([this](fetch::HttpRequest& request) { request.credentials = password_; }, stopped);
    try {
        return probe_with(nullptr, stopped);
    } catch (const Refused& anonymous) {
        // Some servers hide a private file behind status 404.
        const bool may_be_private = seeded_ && (anonymous.denies_access() || anonymous.status() == 404);
        const auto credentials = may_be_private ? stored_credentials() : nullptr;
        if (!credentials) throw;
        try {
            return probe_with(credentials, stopped);
        } catch (const Refused& authorized) {
            // A signed link accepts no second kind of credentials.
            throw Refused(authorized.status() == 400 ? anonymous : authorized);
        }
    }
}

HttpSource::Access HttpSource::probe_with(std::function<void(fetch::HttpRequest&)> authorize,
                                          const Stopped& stopped) const {
    const bool at_hub = is_at_hub(url_, hub_endpoint_of_environment());
    RemoteFile file{without_query(url_), url_};
    if (seeded_)
        file.no_key_advice =
            at_hub ? "check the URL; for a private repository, set HF_TOKEN or run 'hf auth login'"
                   : "check the URL, and the password in it or in ~/.netrc if it needs one";
    file.gate = gate_;
    file.redirect = std::make_shared<Redirect>();
    // Mirrors of one file differ in their ETags, so all requests go where the first one went.
    file.on_content = [redirect = file.redirect](const fetch::HttpHead& head) {
        redirect->set_target(head.url);
    };
    if (authorize)
        file.authorize = [authorize = std::move(authorize)](fetch::HttpRequest& request) {
            authorize(request);
            request.redirects = false;
            const bool has_password = request.netrc || !request.credentials.empty();
            // A proxy could read it.
            if (has_password && request.url.starts_with("http://")) request.route = fetch::Route::kTrackerApi;
        };
    Access access{file, file, read_beginning(file, stopped).head};
    constexpr std::size_t kPageBytes = 1024;
    if (lower_case(access.head.field("content-type")).starts_with("text/html") && !is_page_name(name_) &&
        is_page_text(read_beginning(file, stopped, kPageBytes).body))
        throw Error(ExitCode::kFailed, file.label, "the server sends a web page instead of a file",
                    at_hub ? "use the form hf://[datasets/]ORG/REPO[@REV][/PATH]"
                           : "pass the address of the file's download link, which must need no login form");
    if (file.authorize) {
        access.web_seed = {};
        access.warnings.push_back(file.label + " is private, so it is not used as a web seed");
    } else if (url_.contains('?')) {
        access.web_seed = {};
        if (seeded_)
            access.warnings.push_back(
                file.label +
                " is not used as a web seed unless --web-seed names it, because its query may hold a token");
    }
    return access;
}

void HttpSource::check_web_seed() {
    const auto refuse = [this](const std::string& why, const char* advice) {
        if (!seeded_) throw Error(ExitCode::kFailed, access_.file.label, why, advice);
        if (std::exchange(access_.web_seed.url, {}).empty()) return;
        access_.warnings = {fmt::format("{} is not used as a web seed, because {}", access_.file.label, why)};
    };
    if (const std::string& encoding = access_.head.content_encoding;
        !encoding.empty() && encoding != "identity")
        refuse("the server uses Content-Encoding " + printable(encoding),
               "a web seed must send the file unchanged, so disable compression on the server");
    if (!is_partial(access_.head))
        refuse("the server ignores Range requests and sends the whole file",
               "web seeds need Range requests (BEP 19), so use another server or download the file first");
}

manifest::Walk HttpSource::list(const manifest::WalkOptions& options, const Stopped& stopped) {
    refuse_filters(without_query(url_), options);
    access_ = probe(stopped);
    check_web_seed();
    version_ = version_of(access_.file, access_.head);
    access_.file.on_content = [earlier = access_.file.on_content, label = access_.file.label,
                               encoding = access_.head.content_encoding](const fetch::HttpHead& head) {
        if (head.content_encoding != encoding)
            throw Error(ExitCode::kFailed, label, "the server uses Content-Encoding for only some requests",
                        "disable compression on the server, or download the file first");
        if (earlier) earlier(head);
    };
    manifest::WalkedFile file = listed_file(name_, version_.length, version_.text());
    file.web_seed = access_.web_seed.url;
    return {true, {file}, {}, access_.warnings};
}

void HttpSource::repeat_for_listed_version(const std::uint64_t& position,
                                           const std::function<void()>& request) const {
    for (int attempt = 1;; ++attempt) {
        const std::uint64_t before = position;
        try {
            return request();
        } catch (const OtherVersion&) {
            if (position != before) attempt = 1;
            if (attempt == max_attempts_) throw;
        }
        has_replicas_ = true;
        if (access_.file.redirect) access_.file.redirect->set_target({});
        RemoteRequest::close_idle_connections();
    }
}

void HttpSource::read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size,
                      const hashing::ByteSink& sink, const Stopped& stopped) const {
    if (file.version != version_.text())
        throw Error(ExitCode::kMismatch, access_.file.label, "the file has changed");
    const std::uint64_t end = offset + size;
    const auto take = [&](std::string_view bytes) {
        offset += bytes.size();
        sink(bytes);
    };
    if (size > 0)
        repeat_for_listed_version(offset,
                                  [&] { download(access_.file, version_, offset, end, take, stopped); });
    // A response keeps its version to its end, but the web seed must still have it afterwards.
    if (end < file.size || file.web_seed.empty()) return;
    try {
        repeat_for_listed_version(offset, [&] {
            require_same(access_.file, version_,
                         version_of(access_.file, read_beginning(access_.web_seed, stopped).head));
        });
    } catch (const Refused& refused) {
        // A link that has just expired spoils no byte, and this machine serves them.
        if (!seeded_ || !refused.is_final()) throw;
    }
}

}  // namespace shoal::sources
