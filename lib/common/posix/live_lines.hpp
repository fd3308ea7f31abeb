#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace shoal {

/// Lines on standard error that are drawn over themselves. Logs and pipes never receive them.
class LiveLines {
  public:
    /// Stays silent unless it is wanted and standard error is a terminal.
    explicit LiveLines(bool wanted = true);
    LiveLines(const LiveLines&) = delete;
    LiveLines& operator=(const LiveLines&) = delete;
    ~LiveLines() { clear(); }

    [[nodiscard]] bool enabled() const { return enabled_; }
    /// Each line is cut to the terminal's width.
    void draw(const std::vector<std::string>& lines);
    void draw(std::string_view line) { draw(std::vector{std::string(line)}); }
    /// Erases the lines, so that ordinary output can follow.
    void clear() { draw(std::vector<std::string>()); }

  private:
    bool enabled_;
    std::size_t drawn_ = 0;
};

/// Adds the control sequences with which `text` replaces everything from the cursor to the end of the screen.
std::string overwriting(std::string_view text);

/// "[#######-------]": `fraction` of `width` cells, brackets not counted.
std::string progress_bar(double fraction, int width);

}  // namespace shoal
