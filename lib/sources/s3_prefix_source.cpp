#include "sources/s3_prefix_source.hpp"

#include <set>

#include "common/text/percent_encoding.hpp"
#include "sources/remote_listing.hpp"
#include "sources/s3_digest.hpp"
#include "sources/s3_listing.hpp"

namespace shoal::sources {

S3PrefixSource::S3PrefixSource(const std::string& url, const S3Options& options)
    : url_(url), prefix_(parse_s3_prefix(url)), access_(options, gate_), checks_md5_(!options.no_md5) {
    if (options.presign)
        throw Error(ExitCode::kUsage, "--presign", "applies only to a single object",
                    "remove it to share a prefix");
}

std::string S3PrefixSource::name() const {
    return std::filesystem::path(url_).parent_path().filename();
}

std::vector<manifest::WalkedFile> S3PrefixSource::list_objects(const Stopped& stopped) const {
    std::vector<manifest::WalkedFile> files;
    std::set<std::string> asked;
    for (std::string token; asked.insert(token).second;) {
        // The query is signed as it is written, so it must be sorted and escaped here.
        RemoteFile request = access_.file(url_, {prefix_.bucket, {}});
        request.url += token.empty() ? "?" : "?continuation-token=" + percent_encoded(token) + "&";
        request.url += "encoding-type=url&list-type=2";
        if (!prefix_.key.empty()) request.url += "&prefix=" + percent_encoded(prefix_.key);
        S3Page page = parse_s3_page(url_, read_document(request, stopped).body);
        for (manifest::WalkedFile& file : page.objects) {
            if (!file.path.starts_with(prefix_.key))
                throw invalid_listing(url_, file.path + " has another prefix");
            if (file.path.ends_with('/') && file.size == 0) continue;  // a directory marker
            file.path.erase(0, prefix_.key.size());
            files.push_back(std::move(file));
        }
        token = page.next_token;
        if (token.empty()) return files;
    }
    throw invalid_listing(url_, "its pages repeat");
}

manifest::Walk S3PrefixSource::list(const manifest::WalkOptions& options, const Stopped& stopped) {
    std::vector<manifest::WalkedFile> files;
    access_.connect([&] { files = list_objects(stopped); });
    // Some tools mark a directory with an empty object whose name has no slash.
    std::set<std::string, std::less<>> directories;
    for (const manifest::WalkedFile& file : files)
        for (auto end = file.path.find('/'); end != std::string::npos; end = file.path.find('/', end + 1))
            directories.insert(file.path.substr(0, end));
    std::erase_if(files, [&](const auto& file) { return file.size == 0 && directories.contains(file.path); });
    return select_files(url_, std::move(files), options);
}

RemoteFile S3PrefixSource::object(const manifest::WalkedFile& file) const {
    RemoteFile remote = access_.file(url_ + file.path, {prefix_.bucket, prefix_.key + file.path});
    remote.listed = true;
    return remote;
}

void S3PrefixSource::read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size,
                          const hashing::ByteSink& sink, const Stopped& stopped) const {
    if (size > 0) download(object(file), {file.size, file.version, {}}, offset, offset + size, sink, stopped);
}

FileDigest S3PrefixSource::digest(const manifest::WalkedFile& file) const {
    return checks_md5_ && file.size > 0 ? digest_of_etag(file.version) : FileDigest();
}

FileDigest S3PrefixSource::fetch_digest(const manifest::WalkedFile& file, const Stopped& stopped) const {
    return fetch_checksum(object(file), {file.size, file.version, {}}, digest(file), stopped);
}

bool S3PrefixSource::confirm_digest(const manifest::WalkedFile& file, const Stopped& stopped) const {
    return etag_is_md5(object(file), stopped);
}

}  // namespace shoal::sources
