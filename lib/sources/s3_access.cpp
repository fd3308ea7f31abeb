#include "sources/s3_access.hpp"

#include <ctime>
#include <utility>

#include "sources/s3_signature.hpp"

namespace shoal::sources {
namespace {

void sign_with_current_key(S3Store store, fetch::HttpRequest& request) {
    // Temporary credentials in a file get renewed, and the file is empty while it is rewritten.
    if (S3Key key = s3_store_of_environment().key; !key.id.empty()) store.key = std::move(key);
    sign_request(request, store, std::time(nullptr));
}

}  // namespace

S3Store chosen_store(const S3Options& options) {
    S3Store store = s3_store_of_environment();
    if (!options.endpoint.empty()) store.endpoint = options.endpoint;
    if (!options.region.empty()) store.region = options.region;
    store.region_of_profile = store.region_of_profile && options.region.empty();
    return store;
}

RemoteFile store_file(const std::string& label, const S3Object& object, const S3Store& store) {
    RemoteFile file{label, object_url(object, store), store.no_key_advice};
    if (!store.key.id.empty()) file.authorize = std::bind_front(sign_with_current_key, store);
    return file;
}

FileDigest digest_of_etag(std::string_view etag) {
    constexpr std::size_t kDigits = 32;
    if (etag.size() != kDigits + 2 || !is_lower_hex(etag.substr(1, kDigits), kDigits)) return {};
    return {FileDigest::Kind::kMd5, std::string(etag.substr(1, kDigits))};
}

bool etag_is_md5(RemoteFile object, const Stopped& stopped) {
    bool is_md5 = true;
    object.on_content = [&](const fetch::HttpHead& head) {
        is_md5 = !head.field("x-amz-server-side-encryption").starts_with("aws:kms") &&
                 head.field("x-amz-storage-class") != "EXPRESS_ONEZONE" &&
                 head.field("x-goog-component-count").empty();
    };
    look(object, stopped);
    return is_md5;
}

}  // namespace shoal::sources
