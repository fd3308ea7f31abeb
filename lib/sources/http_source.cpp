#include "sources/http_source.hpp"

#include "common/net/url.hpp"
#include "common/text/percent_encoding.hpp"
#include "sources/remote_listing.hpp"

namespace shoal::sources {

HttpSource::HttpSource(const std::string& url) : url_(url) {
    const UrlText parts = split_url(url).value_or(UrlText{});
    if (parts.authority.empty())
        throw Error(ExitCode::kUsage, url, "the URL has no host", "use the form https://host/file");
    if (parts.authority.find('@') != std::string::npos)
        throw Error(ExitCode::kUsage, "the content URL",
                    "contains a user name or password, which the manifest would publish",
                    "use a public or presigned URL");
    if (url.find('#') != std::string::npos)
        throw Error(ExitCode::kUsage, without_query(url),
                    "the URL has a fragment, which is never sent to the server",
                    "remove the '#' and everything after it");
    const std::string_view path = parts.target.substr(0, parts.target.find('?'));
    name_ = path.substr(path.rfind('/') + 1);
    if (name_.empty())
        throw Error(ExitCode::kUsage, without_query(url), "the URL refers to a directory",
                    "pass the URL of one file, or create the torrent from a local copy of the directory with "
                    "--web-seed");
    name_ = percent_decoded(name_).value_or(name_);
}

HttpSource::Access HttpSource::probe(const Stopped& stopped) const {
    const RemoteFile file{without_query(url_), url_};
    return {file, file, look(file, stopped)};
}

manifest::Walk HttpSource::list(const manifest::WalkOptions& options, const Stopped& stopped) {
    refuse_filters(without_query(url_), options);
    access_ = probe(stopped);
    manifest::WalkedFile file = listed_file(name_, access_.version.length, access_.version.text());
    file.web_seed = access_.web_seed.url;
    return {true, {file}, {}, access_.warnings};
}

void HttpSource::read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size,
                      const hashing::ByteSink& sink, const Stopped& stopped) const {
    const Version& version = access_.version;
    if (file.version != version.text())
        throw Error(ExitCode::kMismatch, access_.file.label, "the file has changed");
    if (size > 0) download(access_.file, version, offset, offset + size, sink, stopped);
    // A response keeps its version to its end, but the web seed must still have it afterwards.
    if (offset + size == file.size && !file.web_seed.empty())
        require_same(access_.file, version, look(access_.web_seed, stopped));
}

}  // namespace shoal::sources
