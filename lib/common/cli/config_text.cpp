#include "common/cli/config_text.hpp"

#include <algorithm>
#include <cstdint>

#include "common/text/text.hpp"

namespace shoal {
namespace {

std::size_t line_length(std::string_view text) {
    return std::min(text.size(), text.find('\n'));
}

/// The length of the TOML string at the front of `text`. One that is not closed ends with its line, or with
/// the text if it may span lines.
std::size_t string_length(std::string_view text) {
    const char quote = text.front();
    const std::string triple(3, quote);
    const bool multiline = text.starts_with(triple);
    for (std::size_t at = multiline ? triple.size() : 1; at < text.size(); ++at) {
        if (!multiline && text[at] == '\n') return at;
        if (!multiline && text[at] == quote) return at + 1;
        if (multiline && text.substr(at).starts_with(triple))
            return std::min(text.size(), text.find_first_not_of(quote, at));
        if (quote == '"' && text[at] == '\\' && !text.substr(at + 1).starts_with('\n')) ++at;
    }
    return text.size();
}

/// The statement at the front of `text`, which begins with neither a blank nor a comment.
ConfigStatement first_statement(std::string_view text) {
    if (text.starts_with(';')) return {0, text.substr(0, line_length(text))};
    ConfigStatement statement;
    std::size_t parts = 1;
    std::size_t depth = 0;
    char previous = '\0';  // the last character that is not blank
    std::size_t at = 0;
    while (at < text.size() && (depth > 0 || (text[at] != '\n' && text[at] != '#'))) {
        const char c = text[at];
        // Brackets elsewhere belong to a table header or to an unquoted value.
        if ((c == '[' || c == '{') && (depth > 0 || previous == '=')) ++depth;
        if ((c == ']' || c == '}') && depth > 0) --depth;
        if (c == '=' || c == ',' || c == '\n') parts = 1;
        if (c == '.') statement.key_parts = std::max(statement.key_parts, ++parts);
        if (c != ' ' && c != '\t') previous = c;
        if (c == '"' || c == '\'')
            at += string_length(text.substr(at));
        else
            at += c == '#' ? line_length(text.substr(at)) : 1;
    }
    statement.text = trimmed(text.substr(0, at));
    return statement;
}

}  // namespace

std::vector<ConfigStatement> split_statements(std::string_view text) {
    std::vector<ConfigStatement> statements;
    std::size_t line = 1;
    while (!text.empty()) {
        std::string_view taken = text.substr(0, text.starts_with('#') ? line_length(text) : 1);
        if (!text.starts_with('#') && !trimmed(taken).empty()) {
            statements.push_back(first_statement(text));
            statements.back().line = line;
            taken = statements.back().text;
        }
        line += static_cast<std::size_t>(std::count(taken.begin(), taken.end(), '\n'));
        text.remove_prefix(taken.size());
    }
    return statements;
}

std::optional<std::vector<std::string>> ini_values(std::string_view text) {
    text = trimmed(text);
    // A no-break space, pasted from a web page, would invisibly become part of the value.
    if (text.find("\xc2\xa0") != std::string_view::npos) return std::nullopt;
    if (text.empty()) return std::vector<std::string>{""};
    const bool list = text.starts_with('[');
    if (list && !text.ends_with(']')) return std::nullopt;
    if (list) text = trimmed(text.substr(1, text.size() - 2));
    const char separator = list || text.find(',') != std::string_view::npos ? ',' : ' ';
    std::vector<std::string> values;
    while (!text.empty()) {
        if (text.starts_with('#')) {
            text.remove_prefix(line_length(text));
        } else if (text.starts_with('"') || text.starts_with('\'') || text.starts_with('`')) {
            const std::size_t end = text.find(text.front(), 1);
            if (end == std::string_view::npos) return std::nullopt;
            values.emplace_back(text.substr(1, end - 1));
            text.remove_prefix(end + 1);
        } else {
            const std::string_view value = text.substr(0, text.find_first_of(std::string{separator, '\n'}));
            values.emplace_back(trimmed(value));
            text.remove_prefix(value.size());
        }
        text = trimmed(text);
        if (text.starts_with(',')) text = trimmed(text.substr(1));
    }
    return values;
}

std::optional<bool> ini_flag(std::string_view text) {
    for (const std::string_view word : {"true", "t", "yes", "y", "on", "enable", "+"}) {
        if (equal_ignoring_case(text, word)) return true;
    }
    for (const std::string_view word : {"false", "f", "no", "n", "off", "disable", "-"}) {
        if (equal_ignoring_case(text, word)) return false;
    }
    if (const auto number = parse_number<std::int64_t>(text)) return *number > 0;
    return std::nullopt;
}

}  // namespace shoal
