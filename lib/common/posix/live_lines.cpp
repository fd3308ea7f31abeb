#include "common/posix/live_lines.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cmath>

#include "common/posix/standard_error.hpp"
#include "common/text/display_width.hpp"
#include "common/text/text.hpp"

namespace shoal {

LiveLines::LiveLines(bool wanted) : enabled_(wanted && ::isatty(STDERR_FILENO) == 1) {}

void LiveLines::draw(const std::vector<std::string>& lines) {
    if (!enabled_ || (lines.empty() && drawn_ == 0)) return;
    // In the background, the last lines of the screen are the shell's.
    if (const pid_t foreground = ::tcgetpgrp(STDERR_FILENO); foreground > 0 && foreground != ::getpgrp()) {
        drawn_ = 0;
        return;
    }
    constexpr std::size_t kUsualColumns = 80;
    const std::size_t known = terminal_columns(STDERR_FILENO);
    std::string text = drawn_ > 1 ? fmt::format("\r\x1b[{}A", drawn_ - 1) : "\r";
    // One column stays free, because a full line makes some terminals wrap.
    for (const std::string& line : lines) text += fit(line, (known == 0 ? kUsualColumns : known) - 1) + "\n";
    write_to_stderr(overwriting(text));
    drawn_ = lines.size();
}

std::string overwriting(std::string_view text) {
    if (text.ends_with('\n')) text.remove_suffix(1);  // it would scroll a full screen
    return fmt::format("{}\x1b[J", fmt::join(split_at(text, '\n'), "\x1b[K\n"));
}

std::string progress_bar(double fraction, int width) {
    const int filled = static_cast<int>(std::lround(std::clamp(fraction, 0.0, 1.0) * width));
    return fmt::format("[{:#<{}}{:-<{}}]", "", filled, "", width - filled);
}

}  // namespace shoal
