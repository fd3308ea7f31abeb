#include "client/mirror/web/failure.hpp"

#include "sources/remote_file.hpp"

namespace shoal::mirror {

std::optional<Cause> cause_of(long upstream_status) {
    if (upstream_status == 429) return Cause::kRateLimited;
    if (upstream_status >= 500) return Cause::kServerError;
    if (is_refusal(upstream_status)) return Cause::kDenied;
    return std::nullopt;
}

std::optional<Cause> cause_of(const std::exception& failure) {
    if (const auto* const own = dynamic_cast<const HttpError*>(&failure)) {
        if (own->cause) return own->cause;
        return own->status >= 500 ? Cause::kOther : cause_of(own->status);
    }
    if (const auto* const refused = dynamic_cast<const sources::Refused*>(&failure))
        return refused->is_final() ? Cause::kDenied : Cause::kServerError;
    const auto* const transfer = dynamic_cast<const fetch::TransferError*>(&failure);
    if (transfer == nullptr) return Cause::kOther;
    if (transfer->kind == fetch::TransferError::Kind::kTimeout) return Cause::kTimeout;
    if (transfer->kind == fetch::TransferError::Kind::kCertificate) return Cause::kTls;
    return transfer->code() == ExitCode::kNoPeer ? Cause::kUnreachable : Cause::kOther;
}

}  // namespace shoal::mirror
