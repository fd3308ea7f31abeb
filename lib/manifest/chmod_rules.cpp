#include "manifest/chmod_rules.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <charconv>

#include "common/base/error.hpp"
#include "common/text/text.hpp"

namespace shoal::manifest {

ChmodRules::Rule ChmodRules::parse(std::string_view text, mode_t umask) {
    const auto invalid = [whole = text](bool set_id) {
        return Error(ExitCode::kUsage, fmt::format("--chmod '{}'", whole),
                     set_id ? "setuid and setgid bits cannot be sent" : "is not a valid rule",
                     "write rules like D750,F640 or a+rX,go-w");
    };
    Rule rule{!text.starts_with('F'), !text.starts_with('D')};
    if (!rule.directories || !rule.files) text.remove_prefix(1);
    if (const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), rule.set, 8);
        error == std::errc()) {
        if (end != text.data() + text.size() || rule.set > ALLPERMS) throw invalid(false);
        if (rule.set > kSentModeBits) throw invalid(true);
        rule.clear = kSentModeBits;
        return rule;
    }
    const std::size_t sign = text.find_first_not_of("ugoa");
    if (sign == std::string_view::npos || text.find_first_of("+-=") != sign) throw invalid(false);
    const std::string_view letters = text.substr(sign + 1);
    const auto bits_for = [&](char letter, mode_t bits) { return letters.contains(letter) ? bits : 0; };
    if (letters.find_first_not_of(text[sign] == '-' ? "rwxXts" : "rwxXt") != std::string_view::npos)
        throw invalid(bits_for('s', S_ISUID) != 0);

    mode_t users = sign == 0 ? ACCESSPERMS : 0;
    for (const char who : text.substr(0, sign))
        users |= who == 'u' ? S_IRWXU : who == 'g' ? S_IRWXG : who == 'o' ? S_IRWXO : ACCESSPERMS;
    const mode_t affected = sign == 0 ? users & ~umask : users;
    const mode_t bits = (affected & (bits_for('r', 0444) | bits_for('w', 0222) | bits_for('x', 0111))) |
                        bits_for('t', S_ISVTX);
    const mode_t conditional = affected & bits_for('X', 0111);
    if (text[sign] == '-') {
        rule.clear = bits | conditional;
    } else {
        rule.clear = text[sign] == '=' ? users : 0;
        rule.set = bits;
        rule.set_if_executable = conditional;
    }
    return rule;
}

void ChmodRules::add(std::string_view rules, mode_t umask) {
    for (const std::string_view rule : split_at(rules, ',')) rules_.push_back(parse(rule, umask));
}

mode_t ChmodRules::apply(mode_t mode, bool is_directory) const {
    const bool executable = is_directory || (mode & 0111) != 0;
    for (const Rule& rule : rules_)
        if (is_directory ? rule.directories : rule.files)
            mode = (mode & ~rule.clear) | rule.set | (executable ? rule.set_if_executable : 0);
    return mode;
}

}  // namespace shoal::manifest
