#include "sources/s3_source.hpp"

#include <fmt/format.h>

#include "common/net/url.hpp"
#include "common/text/units.hpp"
#include "sources/s3_digest.hpp"
#include "sources/s3_signature.hpp"

namespace shoal::sources {
namespace {

/// libtorrent's requests to web seeds name the host without its port, and a signature covers that name.
bool can_be_presigned(const std::string& url) {
    const std::string_view host = split_url(url).value().authority;
    return !host.contains(':') || host.ends_with(']');
}

}  // namespace

S3Source::S3Source(const std::string& url, const S3Options& options, bool seeded, std::int64_t now)
    : HttpSource(url, url.substr(url.rfind('/') + 1), seeded),
      object_(parse_s3_url(url)),
      store_(options, gate()),
      presign_(options.presign),
      checks_md5_(!options.no_md5),
      now_(now) {
    const std::string address = object_url(object_, store_.store());
    if (!presign_) return;
    if (!store_.store().has_key())
        throw Error(ExitCode::kUsage, "--presign", "signing a URL needs an access key",
                    store_.store().no_key_advice);
    if (*presign_ < std::chrono::seconds(1) || *presign_ > std::chrono::days(7))
        throw Error(ExitCode::kUsage, "--presign", "the duration must be between 1 second and 7 days",
                    "use a value such as 7d");
    if (!can_be_presigned(address))
        throw Error(ExitCode::kUsage, "--presign",
                    "a signed URL cannot have a port, because clients omit it from the Host header and the "
                    "signature then fails",
                    "remove --presign to continue without a web seed, or use an endpoint on port 443 or 80 "
                    "and omit the port");
}

FileDigest S3Source::digest(const manifest::WalkedFile&) const {
    return checks_md5_ ? digest_of_etag(last_access().head.etag) : FileDigest();
}

FileDigest S3Source::fetch_digest(const manifest::WalkedFile& file, const Stopped& stopped) const {
    return fetch_checksum(last_access().file, {file.size, last_access().head.etag, {}}, digest(file),
                          stopped);
}

bool S3Source::confirm_digest(const manifest::WalkedFile&, const Stopped& stopped) const {
    return etag_is_md5(last_access().file, stopped);
}

HttpSource::Access S3Source::probe(const Stopped& stopped) {
    Access access;
    store_.connect([&] { access = probe_store(stopped); });
    return access;
}

HttpSource::Access S3Source::probe_store(const Stopped& stopped) const {
    const RemoteFile anonymous = store_.anonymous_file(url(), object_);
    Access access{store_.file(url(), object_), anonymous};
    if (presign_) {
        const S3Store store = store_.with_current_key(stopped);
        const auto valid = std::chrono::duration_cast<std::chrono::seconds>(*presign_);
        access.web_seed.url = presigned_url(anonymous.url, store, now_, valid);
        const char* const end = store.key.session_token.empty()
                                    ? "expires"
                                    : "expires with the temporary credentials that signed it, often within "
                                      "hours, and at the latest";
        access.warnings.push_back(
            fmt::format("the web seed's signature {} in {}: after that, hosts can download only from peers",
                        end, format_duration(valid)));
    }
    try {
        access.head = read_beginning(access.web_seed, stopped).head;
    } catch (const Refused& refused) {
        if (!refused.is_final() || !access.file.authorize || presign_) throw;
        const fetch::HttpHead head = read_beginning(access.file, stopped).head;
        const bool signable = can_be_presigned(anonymous.url);
        if (!is_seeded() && signable)
            throw Error(
                ExitCode::kFailed, url(),
                "the object is not public, and an anonymous request returned " + refused.answer(),
                "make the object public, or pass --presign 7d for a signed URL that is valid for 7 days");
        const std::string warning = fmt::format(
            "{} is private, so it is not used as a web seed: hosts can download it only from {}{}", url(),
            is_seeded() ? "this machine and each other"
                        : "a machine that seeds a copy, as 'shoal share' does",
            signable ? "; --presign 7d lets them read it from the store" : "");
        return {access.file, {}, head, {warning}};
    }
    // A key that was merely found in a file may be another store's, so a public object is read without it.
    if (store_.store().key_of_profile && !presign_) access.file = anonymous;
    // Only a signed request shows whether the region is right.
    if (store_.store().region_of_profile && access.file.authorize) read_beginning(access.file, stopped);
    return access;
}

}  // namespace shoal::sources
