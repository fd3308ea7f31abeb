#pragma once

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace shoal {

/// An option whose value is one of a few words. The help shows `default_word`, or else the first word, as
/// the default.
template <typename Value, typename Target>
void add_choice(CLI::App& command, const std::string& name, Target& target,
                const std::vector<std::pair<std::string, Value>>& choices, const std::string& help,
                const std::string& default_word = {}) {
    std::string words;
    for (const auto& choice : choices) words += (words.empty() ? "" : "|") + choice.first;
    command
        .add_option_function<std::string>(
            name,
            [&target, choices, words, name](const std::string& text) {
                const auto found = std::find_if(choices.begin(), choices.end(),
                                                [&](const auto& choice) { return choice.first == text; });
                if (found == choices.end()) {
                    throw CLI::ValidationError(name, fmt::format("'{}' is not one of {}", text, words));
                }
                target = found->second;
            },
            help)
        ->type_name(words)
        ->default_str(default_word.empty() ? choices.front().first : default_word);
}

}  // namespace shoal
