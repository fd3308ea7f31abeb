#include "client/daemon/rpc/json_rpc.hpp"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <utility>

namespace shoal::daemon::json_rpc {
namespace {

using nlohmann::json;

bool is_capital(char c) {
    return c >= 'A' && c <= 'Z';
}

/// "downloadDir", "download-dir" -> "download_dir"; "isUTP" -> "is_utp"
std::string snake_case(std::string_view name) {
    if (name == "cache-size-mb") return "cache_size_mib";
    std::string snake;
    for (std::size_t i = 0; i < name.size(); ++i) {
        if (is_capital(name[i]) && i > 0 && !is_capital(name[i - 1])) snake += '_';
        snake += is_capital(name[i]) ? static_cast<char>(name[i] - 'A' + 'a') : name[i];
    }
    std::ranges::replace(snake, '-', '_');
    return snake;
}

std::string kebab_case(std::string_view snake) {
    std::string kebab(snake == "cache_size_mib" ? "cache_size_mb" : snake);
    std::ranges::replace(kebab, '_', '-');
    return kebab;
}

std::string camel_case(std::string_view snake) {
    std::string camel;
    for (std::size_t i = 0; i < snake.size(); ++i) {
        const bool joins =
            snake[i] == '_' && i + 1 < snake.size() && snake[i + 1] >= 'a' && snake[i + 1] <= 'z';
        camel += joins ? static_cast<char>(snake[++i] - 'a' + 'A') : snake[i];
    }
    return camel;
}

/// An argument or a setting of the session.
std::string old_key(std::string_view name) {
    constexpr auto kCamel = std::to_array<std::string_view>(
        {"bandwidth_priority", "download_limit", "honors_session_limits", "queue_position", "seed_idle_",
         "seed_ratio_", "tracker_", "upload_limit"});
    const bool is_camel =
        std::ranges::any_of(kCamel, [name](std::string_view start) { return name.starts_with(start); });
    return is_camel ? camel_case(name) : kebab_case(name);
}

std::string old_torrent_field(std::string_view name) {
    const bool is_kebab = name == "file_count" || name == "peer_limit" || name == "primary_mime_type";
    return is_kebab ? kebab_case(name) : camel_case(name);
}

void rename_keys(json& value, std::string (*rename)(std::string_view)) {
    if (value.is_array())
        for (json& element : value) rename_keys(element, rename);
    if (!value.is_object()) return;
    json renamed = json::object();
    for (auto&& [key, member] : value.items()) {
        // The keys inside shoal's extensions are data, such as the names of options.
        if (!key.starts_with("shoal") && key != "network-options") rename_keys(member, rename);
        renamed[rename(key)] = std::move(member);
    }
    value = std::move(renamed);
}

/// A table has its names in the first row, and `wanted` has numbers in the old protocol.
void convert_torrents(json& torrents) {
    const auto to_flags = [](json& numbers) {
        for (json& number : numbers) number = number != 0;
    };
    if (torrents.empty() || !torrents.front().is_array()) {
        for (json& torrent : torrents)
            if (torrent.contains("wanted")) to_flags(torrent["wanted"]);
        return;
    }
    json& names = torrents.front();
    for (std::size_t column = 0; column < names.size(); ++column) {
        names[column] = snake_case(names[column].get<std::string>());
        if (names[column] != "wanted") continue;
        for (std::size_t row = 1; row < torrents.size(); ++row) to_flags(torrents[row][column]);
    }
}

const char* message_of(Code code) {
    switch (code) {
        case Code::kParseError:
            return "Parse error";
        case Code::kInvalidRequest:
            return "Invalid Request";
        case Code::kMethodNotFound:
            return "Method not found";
        case Code::kInvalidParams:
            return "Invalid params";
        case Code::kSystemError:
            return "system error";
        case Code::kHttpError:
            return "HTTP error from backend service";
        case Code::kCorruptTorrent:
            return "invalid or corrupt torrent file";
        case Code::kInternalError:
            break;
    }
    return "Internal error";
}

}  // namespace

Code code_of(ExitCode failure) {
    if (failure == ExitCode::kUsage) return Code::kInvalidParams;
    if (failure == ExitCode::kBadTorrent) return Code::kCorruptTorrent;
    if (failure == ExitCode::kNoPeer) return Code::kHttpError;
    return failure == ExitCode::kFileSystem ? Code::kSystemError : Code::kInternalError;
}

json error_object(Code code, const std::string& why) {
    return {
        {"code", std::to_underlying(code)}, {"message", message_of(code)}, {"data", {{"error_string", why}}}};
}

std::string old_method(std::string_view method) {
    return kebab_case(method);
}

json old_arguments(std::string_view method, json params) {
    rename_keys(params, old_key);
    if (const auto ids = params.find("ids"); ids != params.end() && *ids == "recently_active")
        *ids = "recently-active";
    if (const auto fields = params.find("fields"); fields != params.end() && fields->is_array()) {
        const auto old_field = method == "torrent-get" ? old_torrent_field : old_key;
        for (json& field : *fields)
            if (field.is_string()) field = old_field(field.get<std::string>());
    }
    return params;
}

json new_result(json arguments) {
    if (const auto torrents = arguments.find("torrents"); torrents != arguments.end())
        convert_torrents(*torrents);
    rename_keys(arguments, snake_case);
    return arguments;
}

}  // namespace shoal::daemon::json_rpc
