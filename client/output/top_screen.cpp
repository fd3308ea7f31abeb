#include "client/output/top_screen.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include <algorithm>

#include "client/output/table.hpp"
#include "client/remote/row_order.hpp"
#include "client/remote/torrent_calls.hpp"
#include "common/posix/live_lines.hpp"
#include "common/posix/stop_signal.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

using remote::TorrentRow;

constexpr int kTopBarWidth = 20;
constexpr std::size_t kHeadLines = 3;  // totals, empty line, titles

std::string totals(const std::vector<TorrentRow>& rows) {
    std::uint64_t down = 0;
    std::uint64_t up = 0;
    std::uint64_t peers = 0;
    std::size_t seeding = 0;
    std::size_t failed = 0;
    for (const TorrentRow& row : rows) {
        down += row.rate_down;
        up += row.rate_up;
        peers += static_cast<std::uint64_t>(row.peers);
        seeding += row.left == 0 ? 1u : 0u;
        failed += state_text(row) == "error" ? 1u : 0u;
    }
    std::string text = fmt::format("{}, {} complete   down {}   up {}   {}", count_of(rows.size(), "torrent"),
                                   seeding, format_rate(static_cast<double>(down)),
                                   format_rate(static_cast<double>(up)), count_of(peers, "peer"));
    if (failed > 0) text += fmt::format("   {} FAILED", failed);
    return text;
}

/// The terminal's other screen, with keys that come one by one; put back at the end, also after an error.
class Screen {
  public:
    Screen() {
        ::tcgetattr(STDIN_FILENO, &before_);
        termios keys = before_;
        keys.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO);
        ::tcsetattr(STDIN_FILENO, TCSANOW, &keys);
        fmt::print("\x1b[?1049h\x1b[?25l");
    }
    Screen(const Screen&) = delete;
    Screen& operator=(const Screen&) = delete;
    ~Screen() {
        fmt::print("\x1b[?25h\x1b[?1049l");
        std::fflush(stdout);
        ::tcsetattr(STDIN_FILENO, TCSANOW, &before_);
    }
    static void draw(const std::string& text) {
        fmt::print("\x1b[H{}", overwriting(text));
        std::fflush(stdout);
    }

  private:
    termios before_{};
};

ScreenSize screen_size() {
    winsize size{};
    if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return {};
    return {size.ws_col, size.ws_row};
}

/// The key that was pressed within `timeout`; 0 for none.
char wait_for_key(const StopSignal& stop, std::chrono::milliseconds timeout) {
    pollfd entries[2] = {{STDIN_FILENO, POLLIN, 0}, {stop.file_descriptor(), POLLIN, 0}};
    char key = 0;
    if (::poll(entries, 2, static_cast<int>(timeout.count())) > 0 && (entries[0].revents & POLLIN) != 0) {
        if (::read(STDIN_FILENO, &key, 1) != 1) key = 0;
    }
    return key;
}

/// @return whether the key is one that chooses what is shown
bool turn(TopPage& page, char key, std::size_t torrents) {
    const std::size_t rows = std::max<std::size_t>(1, top_rows(screen_size()));
    const std::vector<std::string>& orders = remote::order_words();
    switch (key) {
        case 'n':
        case ' ':
            if (page.first + rows < torrents) page.first += rows;
            return true;
        case 'p':
            page.first -= std::min(page.first, rows);
            return true;
        case 's': {
            const auto now = std::find(orders.begin(), orders.end(), page.order);
            page = {now + 1 < orders.end() ? *(now + 1) : orders.front(), 0};
            return true;
        }
        default:
            return false;
    }
}

}  // namespace

std::size_t top_rows(ScreenSize size) {
    return size.rows > kHeadLines + 1 ? size.rows - kHeadLines - 1 : 0;
}

std::string top_screen(std::vector<TorrentRow> rows, ScreenSize size, const std::vector<std::string>& silent,
                       const TopPage& page) {
    order_rows(rows, page.order);
    std::string head = totals(rows);
    if (!silent.empty()) head = fmt::format("NO ANSWER from {}   {}", fmt::join(silent, ", "), head);
    if (size.columns > 0) head = fit(head, size.columns);
    const std::size_t first = page.first < rows.size() ? page.first : 0;  // some may have gone meanwhile
    std::size_t end = rows.size();
    if (size.rows > 0) end = std::min(end, first + top_rows(size));
    Table table({host_column(),
                 {"ID", Table::kRight},
                 {"", Table::kLeft, 0, 5},
                 {"DONE", Table::kRight},
                 {"DOWN", Table::kRight, 0, 1},
                 {"UP", Table::kRight, 0, 3},
                 {"PEERS", Table::kRight, 0, 4},
                 {"LEFT", Table::kRight, 0, 2},
                 {"STATE", Table::kLeft, 5},
                 {"NAME", Table::kLeft, 12}});
    for (std::size_t i = first; i < end; ++i) {
        const TorrentRow& row = rows[i];
        table.add({row.host, std::to_string(row.id), progress_bar(row.done, kTopBarWidth),
                   remote::percent_text(row.done), remote::rate_text(row.rate_down),
                   remote::rate_text(row.rate_up), std::to_string(row.peers), eta_text(row), state_label(row),
                   row.name});
    }
    std::string text = head + "\n\n" + table.text(size.columns);
    if (first > 0) {
        text += fmt::format("{} to {} of {}", first + 1, end, rows.size());
    } else if (end < rows.size()) {
        text += fmt::format("... and {} more", rows.size() - end);
    }
    return text;
}

void watch_torrents(TopPage page, std::chrono::milliseconds interval,
                    const std::function<remote::Replies<remote::Rows>()>& fetch_rows) {
    if (::isatty(STDOUT_FILENO) == 0 || ::isatty(STDIN_FILENO) == 0)
        throw Error(ExitCode::kUsage, "top", "needs a terminal", "use --once, or 'shoal list --json'");
    const StopSignal stop;
    auto replies = fetch_rows();
    const Screen screen;
    while (!stop.requested()) {
        remote::Rows rows = all_rows(replies);
        const std::size_t torrents = rows.size();
        std::vector<std::string> silent;
        for (const auto& [host, error] : replies.failures) silent.push_back(host);
        Screen::draw(top_screen(std::move(rows), screen_size(), silent, page));
        const char key = wait_for_key(stop, interval);
        if (key == 'q' || key == 'Q') return;
        // What was fetched is young enough to turn its pages.
        if (!turn(page, key, torrents)) replies = fetch_rows();
    }
}

}  // namespace shoal::client
