#include "client/push/live_lines.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdlib>
#include <string_view>

#include "common/posix/standard_error.hpp"
#include "common/text/display_width.hpp"

namespace shoal::client::push {

LiveLines::LiveLines(bool wanted) : enabled_(wanted && ::isatty(STDERR_FILENO) == 1) {
    const char* const terminal = std::getenv("TERM");
    if (terminal != nullptr && std::string_view(terminal) == "dumb") enabled_ = false;
}

void LiveLines::draw(const std::vector<std::string>& lines) {
    if (!enabled_ || (lines.empty() && drawn_ == 0)) return;
    constexpr std::size_t kUsualColumns = 80;
    const std::size_t known = terminal_columns(STDERR_FILENO);
    std::string text = drawn_ == 0 ? "\r" : fmt::format("\r\x1b[{}A", drawn_);
    // One column stays free, because a full line makes some terminals wrap.
    for (const std::string& line : lines)
        text += fit(line, (known == 0 ? kUsualColumns : known) - 1) + "\x1b[K\n";
    write_to_stderr(text + "\x1b[J");
    drawn_ = lines.size();
}

}  // namespace shoal::client::push
