#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "common/text/display_width.hpp"

namespace shoal::client {

/// Rows of text as columns that keep to a width: first the columns that may shrink do, then the least
/// important ones are left out, and what is still too long is cut. No line is ever wider.
class Table {
  public:
    enum Align { kLeft, kRight };
    struct Column {
        std::string title;
        Align align = kLeft;
        std::size_t least = 0;  ///< may be cut to this many columns of the terminal; 0: it may not
        int dispensable = 0;    ///< the higher, the sooner it is left out; 0: never
        bool optional = false;  ///< left out if all its cells are empty
        bool wraps = false;     ///< its cells continue on further lines instead of being cut
    };

    /// The last column may always be cut.
    explicit Table(std::vector<Column> columns);

    void add(std::vector<std::string> cells);
    /// @param width  in columns of the terminal; 0: as wide as it gets
    [[nodiscard]] std::string text(std::size_t width) const;

  private:
    [[nodiscard]] std::string line(const std::vector<std::string>& cells,
                                   const std::vector<std::size_t>& widths,
                                   const std::vector<std::size_t>& shown) const;

    std::vector<Column> columns_;
    std::vector<std::vector<std::string>> rows_;
};

/// For reasons, advice and other text that is useless if it is cut.
inline Table::Column wrapped_column(std::string title, bool optional = false) {
    return {std::move(title), Table::kLeft, 20, 0, optional, true};
}

/// The first column of a table about daemons. Rows of a single daemon have no host.
inline Table::Column host_column() {
    return {"HOST", Table::kLeft, 8, 0, true};
}

/// Of standard output, or as COLUMNS says; 0: no bound.
std::size_t terminal_width();

}  // namespace shoal::client
