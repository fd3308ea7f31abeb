#include "sources/s3_access.hpp"

#include <ctime>
#include <exception>
#include <utility>

#include "sources/s3_signature.hpp"

namespace shoal::sources {

S3Access::S3Access(const S3Options& options, std::shared_ptr<RequestGate> gate)
    : needs_key_(options.presign.has_value()),
      requester_pays_(options.requester_pays),
      gate_(std::move(gate)),
      authorities_(std::make_shared<Authorities>(Authorities::of_environment())) {
    S3Store store = s3_store_of_environment();
    if (!options.endpoint.empty()) store.endpoint = options.endpoint;
    if (!options.region.empty()) store.region = options.region;
    store.region_of_profile =
        store.region_of_profile && options.region.empty() && store.region != S3Store().region;
    authorities_->add_file("AWS_CA_BUNDLE (or the profile's ca_bundle)", store.ca_bundle);
    use(store);
}

void S3Access::use(const S3Store& store) {
    if (!store.has_key())
        credentials_ = nullptr;
    else if (!credentials_)
        credentials_ = std::make_shared<S3Credentials>(store);
    store_ = store;
}

void S3Access::connect(const std::function<void()>& attempt) {
    std::exception_ptr first_failure;
    bool denied = false;
    bool has_key = true;
    const auto works = [&](const S3Store& store) {
        use(store);
        for (bool moved = false;; moved = true) {
            try {
                attempt();
                return true;
            } catch (const Refused& refused) {
                if (!refused.is_final()) throw;
                if (!moved && !refused.region().empty() && refused.region() != store_.region) {
                    store_.region = refused.region();
                    store_.region_of_profile = false;
                    continue;
                }
                denied = refused.denies_access();
                if (!first_failure) first_failure = std::current_exception();
            } catch (const KeyUnavailable&) {
                has_key = false;
                if (!first_failure) first_failure = std::current_exception();
            }
            return false;
        }
    };
    const S3Store configured = store_;
    if (works(configured)) return;
    if (S3Store other = configured; configured.region_of_profile && has_key) {
        other.region = S3Store().region;
        other.region_of_profile = false;
        if (works(other)) return;
    }
    if (S3Store other = configured; configured.key_of_profile && !needs_key_) {
        other.key = {};
        other.key_program = {};
        if (works(other)) return;
    }
    if (S3Store other = configured; denied && !configured.has_key()) {
        other.key_program = instance_role_program();
        if (other.has_key() && works(other)) return;
    }
    use(configured);
    std::rethrow_exception(first_failure);
}

S3Store S3Access::with_current_key(const Stopped& stopped) const {
    S3Store store = store_;
    credentials_->renew(stopped);
    store.key = credentials_->key();
    return store;
}

std::string S3Access::identity(const S3Object& object) const {
    S3Store store = store_;
    store.addressing_style.clear();
    return object_url(object, store);
}

RemoteFile S3Access::anonymous_file(const std::string& label, const S3Object& object) const {
    RemoteFile file{label, object_url(object, store_), store_.no_key_advice};
    file.is_object = true;
    file.gate = gate_;
    file.authorities = authorities_;
    return file;
}

RemoteFile S3Access::file(const std::string& label, const S3Object& object) const {
    RemoteFile file = anonymous_file(label, object);
    if (!credentials_) return file;
    file.no_key_advice = "check the URL and the key's permissions";
    if (!requester_pays_)
        file.no_key_advice += "; a bucket that charges its readers needs --s3-requester-pays";
    file.renew = std::bind_front(&S3Credentials::renew, credentials_);
    file.authorize = [store = store_, credentials = credentials_,
                      pays = requester_pays_](fetch::HttpRequest& request) {
        S3Store current = store;
        current.key = credentials->key();
        if (pays) request.headers.emplace_back("x-amz-request-payer: requester");
        sign_request(request, current, std::time(nullptr));
    };
    return file;
}

}  // namespace shoal::sources
