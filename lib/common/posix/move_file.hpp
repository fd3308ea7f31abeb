#pragma once

#include <functional>
#include <string>

namespace shoal {

/// Moves a file or a symbolic link over what is at `to`, and makes the folders above that. Between two file
/// systems it is copied under a hidden name, and `from` goes when the disk has the copy under its own: killed
/// at any moment, what has either name is whole. A file that is not there is no error.
/// @param stopped  asked now and then while a long copy is made; may be empty
/// @return 0 or errno, ECANCELED where it was stopped; `from` is as it was then
int move_file(const std::string& from, const std::string& to, const std::function<bool()>& stopped = {});

}  // namespace shoal
