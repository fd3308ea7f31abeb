#pragma once

#include "client/daemon/torrents/torrent.hpp"

namespace shoal::daemon {

/// A torrent may have several copies on a host, such as the releases of two channels, but a session has each
/// info-hash only once. The copy with the highest priority is in the session, and the others are on Standby.
enum class CopyPriority {
    kNone,      ///< it is stopped, or has only some of the files
    kServe,     ///< it is complete
    kDownload,  ///< it starts from a complete copy if there is one, and serves those pieces
    kCheck,     ///< that ends by itself, whereas a download may lack peers
    kFinish,    ///< its files are being flushed, renamed or moved
};

inline CopyPriority priority_of(const Torrent& copy) {
    if (copy.is<Delivering>() || copy.is<Relocating>()) return CopyPriority::kFinish;
    if (!copy.record.started || copy.trouble == TroubleKind::kLocal) return CopyPriority::kNone;
    if (copy.is<Flushing>() || (copy.complete() && !copy.is_delivered() && copy.transfer.is_joined()))
        return CopyPriority::kFinish;
    if (copy.record.is_unverified() || (copy.is_source() && !copy.is_delivered()))
        return CopyPriority::kCheck;
    if (!copy.is_delivered()) return CopyPriority::kDownload;
    return copy.record.wants_all() ? CopyPriority::kServe : CopyPriority::kNone;
}

}  // namespace shoal::daemon
