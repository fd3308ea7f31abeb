#include "client/daemon/api/trouble_reason.hpp"

#include <cerrno>
#include <system_error>

#include "common/base/error.hpp"

namespace shoal::daemon {

TroubleReason reason_of(int error_number) {
    switch (error_number) {
        case 0:
            return TroubleReason::kOther;
        case ENOSPC:
        case EDQUOT:
            return TroubleReason::kDiskFull;
        case EACCES:
        case EPERM:
        case EROFS:
            return TroubleReason::kNotPermitted;
        case ENOENT:
        case ENOTDIR:
            return TroubleReason::kMissing;
        case EEXIST:
        case EISDIR:
        case ENOTEMPTY:
            return TroubleReason::kPlaceTaken;
        default:
            return TroubleReason::kFileSystem;
    }
}

TroubleReason reason_of(const std::exception& failure) {
    if (const auto* const system = dynamic_cast<const std::system_error*>(&failure)) {
        const std::error_category& category = system->code().category();
        const bool of_system = category == std::generic_category() || category == std::system_category();
        return reason_of(of_system ? system->code().value() : 0);
    }
    const auto* const error = dynamic_cast<const Error*>(&failure);
    if (error == nullptr) return TroubleReason::kOther;
    if (error->error_number() != 0) return reason_of(error->error_number());
    switch (error->code()) {
        case ExitCode::kBadTorrent:
            return TroubleReason::kBadTorrent;
        case ExitCode::kFileSystem:
            return TroubleReason::kFileSystem;
        case ExitCode::kMismatch:
            return TroubleReason::kContentChanged;
        default:
            return TroubleReason::kOther;
    }
}

bool content_was_changed(const TorrentView& torrent) {
    if (torrent.displaced || !torrent.damage.empty()) return true;
    const TroubleReason reason = torrent.trouble_reason;
    return torrent.trouble == TroubleKind::kLocal &&
           (reason == TroubleReason::kContentChanged || reason == TroubleReason::kPlaceTaken ||
            reason == TroubleReason::kMissing);
}

}  // namespace shoal::daemon
