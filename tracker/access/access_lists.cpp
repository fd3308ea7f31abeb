#include "tracker/access/access_lists.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>

#include "common/base/error.hpp"
#include "common/posix/text_file.hpp"

namespace shoal::tracker {
namespace {

constexpr std::size_t kMaxFile = std::size_t{256} << 20;
constexpr std::string_view kSpace = " \t";

std::string_view take_word(std::string_view& line) {
    line.remove_prefix(std::min(line.size(), line.find_first_not_of(kSpace)));
    const auto end = std::min(line.size(), line.find_first_of(kSpace));
    const std::string_view word = line.substr(0, end);
    line.remove_prefix(end);
    return word;
}

/// @param take  gets the first word and the rest; returns what is wrong, or an empty text
void read_lines(const std::filesystem::path& file,
                const std::function<std::string_view(std::string_view, std::string_view)>& take) {
    for_each_entry(read_text_file(file, kMaxFile), [&](const TextLine& line) {
        std::string_view rest = line.text.substr(0, line.text.find('#'));
        const std::string_view word = take_word(rest);
        const std::string_view problem = take(word, rest);
        if (problem.empty()) return;
        throw Error(ExitCode::kUsage, fmt::format("{}:{}", file.native(), line.number), problem,
                    "correct the line, or remove it");
    });
}

bool key_is_well_formed(std::string_view key) {
    constexpr std::size_t kShortest = 8;
    constexpr std::size_t kLongest = 64;
    return key.size() >= kShortest && key.size() <= kLongest &&
           std::all_of(key.begin(), key.end(),
                       [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_'; });
}

}  // namespace

std::unordered_set<InfoHash> read_allow_list(const std::filesystem::path& file) {
    std::unordered_set<InfoHash> list;
    read_lines(file, [&](std::string_view word, std::string_view) -> std::string_view {
        const auto info_hash = parse_info_hash(word);
        if (!info_hash) return "an info-hash has 40 hex digits, or 64 of v2";
        list.insert(*info_hash);
        return {};
    });
    return list;
}

std::unordered_map<std::string, std::string> read_keys(const std::filesystem::path& file) {
    std::unordered_map<std::string, std::string> keys;
    read_lines(file, [&](std::string_view word, std::string_view rest) -> std::string_view {
        if (!key_is_well_formed(word)) return "a key has 8 to 64 letters, digits, '-' or '_'";
        const std::string_view name = take_word(rest);
        if (name.empty()) return "a key must be followed by a name";
        if (!keys.emplace(word, name).second) return "this key is listed twice";
        return {};
    });
    return keys;
}

std::vector<Token> read_tokens(const std::filesystem::path& file) {
    std::vector<Token> tokens;
    std::unordered_set<std::string> secrets;
    read_lines(file, [&](std::string_view word, std::string_view rest) -> std::string_view {
        Token token;
        if (word == "read") token.role = Role::kRead;
        if (word == "publish") token.role = Role::kPublish;
        if (word == "operate") token.role = Role::kOperate;
        if (token.role == Role::kNone) return "a line begins with 'read', 'publish' or 'operate'";
        token.secret = take_word(rest);
        if (!key_is_well_formed(token.secret)) return "a token has 8 to 64 letters, digits, '-' or '_'";
        token.name = take_word(rest);
        if (token.name.empty()) return "a token must be followed by a name";
        if (!secrets.insert(token.secret).second) return "this token is listed twice";
        tokens.push_back(std::move(token));
        return {};
    });
    return tokens;
}

}  // namespace shoal::tracker
