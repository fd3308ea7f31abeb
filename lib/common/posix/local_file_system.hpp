#pragma once

#include <linux/magic.h>
#include <sys/vfs.h>

#include <algorithm>
#include <array>
#include <cstdint>

namespace shoal {

/// Whether only this machine uses the file system. No list of network file systems would be complete, so
/// every unknown type counts as one.
inline bool is_local(const struct statfs& system) {
    constexpr std::uint32_t kZfs = 0x2fc12fc1;
    constexpr std::uint32_t kBcachefs = 0xca451a4e;
    constexpr std::uint32_t kJfs = 0x3153464a;
    constexpr std::uint32_t kNtfs3 = 0x7366746e;
    constexpr std::uint32_t kUbifs = 0x24051905;
    constexpr auto kLocal = std::to_array<std::uint32_t>(
        {EXT4_SUPER_MAGIC, XFS_SUPER_MAGIC, BTRFS_SUPER_MAGIC, F2FS_SUPER_MAGIC, TMPFS_MAGIC, RAMFS_MAGIC,
         OVERLAYFS_SUPER_MAGIC, MSDOS_SUPER_MAGIC, EXFAT_SUPER_MAGIC, SQUASHFS_MAGIC, EROFS_SUPER_MAGIC_V1,
         kZfs, kBcachefs, kJfs, kNtfs3, kUbifs});
    return std::ranges::count(kLocal, static_cast<std::uint32_t>(system.f_type)) > 0;
}

}  // namespace shoal
