#include "client/output/table.hpp"

#include <unistd.h>

#include <algorithm>
#include <utility>

#include "common/text/printable.hpp"

namespace shoal::client {
namespace {

constexpr std::size_t kGap = 2;

std::size_t total(const std::vector<std::size_t>& widths, const std::vector<std::size_t>& shown) {
    std::size_t sum = 0;
    for (const std::size_t i : shown) sum += widths[i] + kGap;
    return sum - kGap;
}

/// Takes columns of the terminal from the widest that may shrink, until all fit or none may.
std::vector<std::size_t> shrunk(std::vector<std::size_t> widths, const std::vector<Table::Column>& columns,
                                const std::vector<std::size_t>& shown, std::size_t width) {
    while (total(widths, shown) > width) {
        std::size_t widest = columns.size();
        for (const std::size_t i : shown) {
            if (columns[i].least == 0 || widths[i] <= columns[i].least) continue;
            if (widest == columns.size() || widths[i] > widths[widest]) widest = i;
        }
        if (widest == columns.size()) break;
        --widths[widest];
    }
    return widths;
}

/// Removes one line from the text, and breaks it after a word if that is possible.
std::string take_line(std::string& text, std::size_t width) {
    std::size_t end = front_columns(text, width).size();
    if (const std::size_t blank = text.rfind(' ', end);
        end < text.size() && blank != std::string::npos && blank > 0)
        end = blank;
    std::string line = text.substr(0, end);
    text.erase(0, text.find_first_not_of(' ', std::max<std::size_t>(end, 1)));
    return line;
}

}  // namespace

Table::Table(std::vector<Column> columns) : columns_(std::move(columns)) {
    constexpr std::size_t kLeastLast = 8;
    if (columns_.back().least == 0) columns_.back().least = kLeastLast;
}

void Table::add(std::vector<std::string> cells) {
    for (std::string& cell : cells) cell = printable(cell);
    rows_.push_back(std::move(cells));
}

std::size_t terminal_width() {
    return terminal_columns(STDOUT_FILENO);
}

std::string Table::line(const std::vector<std::string>& cells, const std::vector<std::size_t>& widths,
                        const std::vector<std::size_t>& shown) const {
    std::string text;
    for (const std::size_t i : shown) {
        const bool fits = display_width(cells[i]) <= widths[i];
        const std::string cell = fits ? cells[i] : fit(cells[i], widths[i]);
        const std::size_t space = widths[i] - display_width(cell);
        const std::size_t before = columns_[i].align == kRight ? space : 0;
        text.append(before, ' ').append(cell).append(space - before + kGap, ' ');
    }
    text.resize(text.find_last_not_of(' ') + 1);
    return text;
}

std::string Table::text(std::size_t width) const {
    std::vector<std::size_t> widths;
    std::vector<std::string> titles;
    for (const Column& column : columns_) {
        titles.push_back(column.title);
        widths.push_back(display_width(column.title));
    }
    for (const auto& row : rows_)
        for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], display_width(row[i]));
    std::vector<std::size_t> shown;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        const auto used = [i](const std::vector<std::string>& row) { return !row[i].empty(); };
        if (!columns_[i].optional || std::any_of(rows_.begin(), rows_.end(), used)) shown.push_back(i);
    }
    if (width > 0) {
        const std::vector<std::size_t> natural = widths;
        while (total(widths = shrunk(natural, columns_, shown, width), shown) > width) {
            const auto least =
                std::max_element(shown.begin(), shown.end(), [&](std::size_t a, std::size_t b) {
                    return columns_[a].dispensable < columns_[b].dispensable;
                });
            if (columns_[*least].dispensable == 0) break;
            shown.erase(least);
        }
    }
    std::string text;
    const auto add_line = [&](const std::vector<std::string>& cells) {
        const std::string one = line(cells, widths, shown);
        text += (width > 0 ? fit(one, width) : one) + "\n";
    };
    add_line(titles);
    for (const std::vector<std::string>& row : rows_) {
        if (std::ranges::none_of(shown,
                                 [&](std::size_t i) { return columns_[i].wraps && !row[i].empty(); })) {
            add_line(row);
            continue;
        }
        std::vector<std::string> rest = row;
        do {
            std::vector<std::string> cells(rest.size());
            for (const std::size_t i : shown)
                cells[i] = columns_[i].wraps ? take_line(rest[i], widths[i]) : std::exchange(rest[i], {});
            add_line(cells);
        } while (std::ranges::any_of(shown, [&](std::size_t i) { return !rest[i].empty(); }));
    }
    return text;
}

}  // namespace shoal::client
