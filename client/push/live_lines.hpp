#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace shoal::client::push {

/// Several lines on standard error that are drawn over themselves, as ProgressLine does with one.
class LiveLines {
  public:
    /// Stays silent unless it is wanted and standard error is a terminal that can move its cursor.
    explicit LiveLines(bool wanted);
    LiveLines(const LiveLines&) = delete;
    LiveLines& operator=(const LiveLines&) = delete;
    ~LiveLines() { clear(); }

    [[nodiscard]] bool enabled() const { return enabled_; }
    /// Each line is cut to the terminal's width.
    void draw(const std::vector<std::string>& lines);
    void clear() { draw({}); }

  private:
    bool enabled_;
    std::size_t drawn_ = 0;
};

}  // namespace shoal::client::push
