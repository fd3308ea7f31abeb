#pragma once

#include <string>

namespace shoal {

/// Overwrites with `*` what gives access in the URLs of a text: user and password before the host, the key of
/// a tracker
/// (/announce/KEY, also where a magnet link has it escaped), and the signature of `aws s3 presign`. For what
/// others may read: a log, the process list.
void cover_url_secrets(char* text);

std::string without_url_secrets(std::string text);

}  // namespace shoal
