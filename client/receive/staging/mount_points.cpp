#include "client/receive/staging/mount_points.hpp"

#include <string>
#include <system_error>

#include "common/base/error.hpp"
#include "common/posix/mount_table.hpp"

namespace shoal::client {

void require_no_mount(const std::filesystem::path& path, bool below,
                      const std::function<bool(std::string_view)>& stays) {
    std::error_code error;
    const std::string real =
        (std::filesystem::canonical(path.parent_path(), error) / path.filename()).string();
    if (error) return;
    for (const Mount& mount : mounts_around(real)) {
        const std::string& directory = mount.point;
        if (directory == real && !(stays && stays("")))
            throw Error(
                ExitCode::kFileSystem, path.string(), "is a mount point, which cannot be replaced",
                stays ? "to put files into it, run 'shoal push SOURCE --fill --to " + path.string() + "'"
                      : "use it as the download directory, or mount its parent directory instead");
        if (below && directory.starts_with(real + "/") &&
            !(stays && stays(directory.substr(real.size() + 1))))
            throw Error(
                ExitCode::kFileSystem, path.string(),
                "cannot be replaced, because it contains the mount point " + directory,
                stays ? "unmount or exclude that" : "unmount that, or choose another download directory");
    }
}

}  // namespace shoal::client
