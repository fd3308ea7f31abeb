#pragma once

#include <sys/types.h>

#include <filesystem>

/// Whose daemon on this host a command talks to, unless the user is named. Another user's could collect
/// secrets and content, or answer `shoal wait` with a path of its choice.
namespace shoal::remote {

/// This process's user, root, a system account, or the user of the packaged service.
bool is_trusted_user(uid_t user);

/// Whether the way to `socket` leads through a directory that root or this process's user has given to
/// `user`, so that naming the path also names the user.
bool is_users_place(const std::filesystem::path& socket, uid_t user);

}  // namespace shoal::remote
