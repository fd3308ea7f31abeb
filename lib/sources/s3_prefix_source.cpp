#include "sources/s3_prefix_source.hpp"

#include <set>

#include "common/text/percent_encoding.hpp"
#include "sources/remote_listing.hpp"
#include "sources/s3_listing.hpp"

namespace shoal::sources {

S3PrefixSource::S3PrefixSource(const std::string& url, const S3Options& options)
    : url_(url), prefix_(parse_s3_prefix(url)), store_(chosen_store(options)), checks_md5_(!options.no_md5) {
    if (options.presign)
        throw Error(ExitCode::kUsage, "--presign", "applies only to a single object",
                    "remove it to share a prefix");
}

std::string S3PrefixSource::name() const {
    return std::filesystem::path(url_).parent_path().filename();
}

std::vector<manifest::WalkedFile> S3PrefixSource::list_objects(const S3Store& store,
                                                               const Stopped& stopped) const {
    std::vector<manifest::WalkedFile> files;
    std::set<std::string> asked;
    for (std::string token; asked.insert(token).second;) {
        // The query is signed as it is written, so it must be sorted and escaped here.
        RemoteFile request = store_file(url_, {prefix_.bucket, {}}, store);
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
    // The region and the key in a profile may be those of another store.
    std::vector<S3Store> stores{store_};
    if (store_.region_of_profile) stores.emplace_back(store_).region = S3Store().region;
    if (store_.key_of_profile) stores.emplace_back(store_).key = {};
    std::exception_ptr first_refusal;
    for (const S3Store& store : stores) {
        try {
            auto files = list_objects(store, stopped);
            store_ = store;
            return select_files(url_, std::move(files), options);
        } catch (const Refused& refused) {
            if (!refused.is_final()) throw;
            if (!first_refusal) first_refusal = std::current_exception();
        }
    }
    std::rethrow_exception(first_refusal);
}

RemoteFile S3PrefixSource::object(const manifest::WalkedFile& file) const {
    RemoteFile remote = store_file(url_ + file.path, {prefix_.bucket, prefix_.key + file.path}, store_);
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

bool S3PrefixSource::confirm_digest(const manifest::WalkedFile& file, const Stopped& stopped) const {
    return etag_is_md5(object(file), stopped);
}

}  // namespace shoal::sources
