#include "client/hooks/hook_facts.hpp"

#include <unistd.h>

namespace shoal::daemon {
namespace {

/// No option's variable begins with this.
constexpr std::string_view kHookPrefix = "SHOAL_HOOK_";

}  // namespace

HookVariables hook_variables(const HookFacts& facts) {
    HookVariables variables;
    const auto set = [&](const char* name, const std::string& value) {
        variables[std::string(kHookPrefix) + name] = value;
    };
    set("EVENT", facts.event);
    set("NAME", facts.name);
    set("HASH", facts.hash);
    set("DIR", facts.folder);
    set("PATH", facts.path);
    set("SIZE", std::to_string(facts.size));
    set("DOWNLOADED", std::to_string(facts.downloaded));
    if (facts.uploaded) set("UPLOADED", std::to_string(*facts.uploaded));
    if (facts.id) set("ID", std::to_string(*facts.id));
    if (facts.seconds) set("SECONDS", std::to_string(*facts.seconds));
    if (!facts.error.empty()) set("ERROR", facts.error);
    return variables;
}

std::vector<std::string> environment_with(const HookVariables& variables) {
    std::vector<std::string> lines;
    for (char** line = ::environ; line != nullptr && *line != nullptr; ++line) {
        const std::string text(*line);
        const std::string name = text.substr(0, text.find('='));
        if (name.starts_with(kHookPrefix) || variables.contains(name)) continue;
        lines.push_back(text);
    }
    for (const auto& [name, value] : variables) lines.push_back(name + "=" + value);
    return lines;
}

}  // namespace shoal::daemon
