#pragma once

#include <string_view>

namespace shoal {

/// Writes to standard error what people are to read. Where that leads nowhere any more (a terminal that was
/// closed, a pipe that ended, a full disk) the text is lost and the work goes on. fmt::print would throw.
void write_to_stderr(std::string_view text);

}  // namespace shoal
