#include "client/daemon/rpc/arguments.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <unordered_set>

#include "common/base/error.hpp"

namespace shoal::daemon {
namespace {

using nlohmann::json;

const json* find(const json& arguments, std::string_view name) {
    const auto found = arguments.find(name);
    return found == arguments.end() || found->is_null() ? nullptr : &*found;
}

[[noreturn]] void refuse_argument(std::string_view name, std::string_view what_it_must_be) {
    throw Error(ExitCode::kUsage, name, fmt::format("must be {}", what_it_must_be));
}

/// Integers also where they are written as 5.0: some clients know only doubles.
std::optional<std::int64_t> whole_number(const json& value) {
    if (value.is_number_unsigned() && value.get<std::uint64_t>() > INT64_MAX) return std::nullopt;
    if (value.is_number_integer()) return value.get<std::int64_t>();
    if (!value.is_number_float()) return std::nullopt;
    const double real = value.get<double>();
    constexpr double kExact = 9007199254740992.0;  // 2^53
    if (real != std::floor(real) || std::abs(real) > kExact) return std::nullopt;
    return static_cast<std::int64_t>(real);
}

std::optional<std::int64_t> whole_argument(const json& arguments, std::string_view name, std::int64_t min,
                                           std::int64_t max) {
    const json* value = find(arguments, name);
    if (value == nullptr) return std::nullopt;
    const auto number = whole_number(*value);
    if (!number || *number < min || *number > max)
        refuse_argument(name, fmt::format("a whole number from {} to {}", min, max));
    return number;
}

std::optional<TorrentNumber> find_one(const Engine& engine, const std::vector<TorrentNumber>& all,
                                      const json& id) {
    if (id.is_string()) return engine.find(id.get<std::string>());
    if (!id.is_number_integer())
        throw Error(ExitCode::kUsage, "ids", "must be numbers, hashes, a list of them, or 'recently-active'");
    const auto number = id.get<TorrentNumber>();
    if (!std::binary_search(all.begin(), all.end(), number)) return std::nullopt;
    return number;
}

}  // namespace

std::optional<std::string> text_argument(const json& arguments, std::string_view name) {
    const json* value = find(arguments, name);
    if (value == nullptr) return std::nullopt;
    if (!value->is_string()) refuse_argument(name, "a string");
    return value->get<std::string>();
}

std::optional<bool> flag_argument(const json& arguments, std::string_view name) {
    const json* value = find(arguments, name);
    if (value == nullptr) return std::nullopt;
    if (value->is_boolean()) return value->get<bool>();
    const auto number = whole_number(*value);
    if (!number || *number < 0 || *number > 1) refuse_argument(name, "true or false");
    return *number == 1;
}

std::optional<int> number_argument(const json& arguments, std::string_view name, int min, int max) {
    const auto number = whole_argument(arguments, name, min, max);
    if (!number) return std::nullopt;
    return static_cast<int>(*number);
}

std::optional<double> real_argument(const json& arguments, std::string_view name) {
    const json* value = find(arguments, name);
    if (value == nullptr) return std::nullopt;
    if (!value->is_number() || !std::isfinite(value->get<double>())) refuse_argument(name, "a number");
    return value->get<double>();
}

std::optional<std::uint64_t> rate_argument(const json& arguments, std::string_view name) {
    constexpr std::int64_t kMaxKilobytes = 1'000'000'000;  // 1 TB/s
    const auto kilobytes = whole_argument(arguments, name, INT64_MIN, kMaxKilobytes);
    if (!kilobytes) return std::nullopt;
    return static_cast<std::uint64_t>(std::max<std::int64_t>(0, *kilobytes)) * 1000;
}

std::optional<std::vector<std::string>> texts_argument(const json& arguments, std::string_view name) {
    const json* value = find(arguments, name);
    if (value == nullptr) return std::nullopt;
    if (!value->is_array()) refuse_argument(name, "a list of strings");
    std::vector<std::string> texts;
    for (const json& element : *value) {
        if (!element.is_string()) refuse_argument(name, "a list of strings");
        texts.push_back(element.get<std::string>());
    }
    return texts;
}

std::optional<std::vector<std::int64_t>> numbers_argument(const json& arguments, std::string_view name) {
    const json* value = find(arguments, name);
    if (value == nullptr) return std::nullopt;
    if (!value->is_array()) refuse_argument(name, "a list of numbers");
    std::vector<std::int64_t> numbers;
    for (const json& element : *value) {
        const auto number = whole_number(element);
        if (!number) refuse_argument(name, "a list of numbers");
        numbers.push_back(*number);
    }
    return numbers;
}

Selection select_torrents(const Engine& engine, const json& arguments) {
    constexpr std::int64_t kRecentSeconds = 60;
    Selection selection;
    const auto ids = arguments.find("ids");
    if (ids == arguments.end() || ids->is_null()) {
        selection.torrents = engine.torrents();
    } else if (*ids == "recently-active") {
        selection.recently_active = true;
        selection.torrents = engine.active_since(engine.now() - kRecentSeconds);
    } else {
        const std::vector<TorrentNumber> all = engine.torrents();
        std::unordered_set<TorrentNumber> seen;
        for (const json& id : ids->is_array() ? *ids : json::array({*ids})) {
            const auto found = find_one(engine, all, id);
            if (found && seen.insert(*found).second) selection.torrents.push_back(*found);
        }
    }
    return selection;
}

}  // namespace shoal::daemon
