#include "client/remote/preheat/registry_login.hpp"

#include <unistd.h>

#include <cstdlib>
#include <nlohmann/json.hpp>
#include <vector>

#include "common/base/error.hpp"
#include "common/net/url.hpp"
#include "common/posix/text_file.hpp"
#include "common/text/base64.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::remote {
namespace {

std::filesystem::path path_in(const char* variable, const std::filesystem::path& otherwise = {}) {
    const char* const value = std::getenv(variable);
    return value != nullptr && *value != '\0' ? value : otherwise;
}

std::vector<std::filesystem::path> standard_auth_files() {
    if (auto named = path_in("REGISTRY_AUTH_FILE"); !named.empty()) return {named};
    const auto home = path_in("HOME", "/");
    const auto runtime = path_in("XDG_RUNTIME_DIR");
    const std::filesystem::path without_session = "/run/containers/" + std::to_string(::getuid());
    return {(runtime.empty() ? without_session : runtime / "containers") / "auth.json",
            path_in("XDG_CONFIG_HOME", home / ".config") / "containers/auth.json",
            path_in("DOCKER_CONFIG", home / ".docker") / "config.json"};
}

/// Docker writes some keys as URLs, and Docker Hub has three names.
std::string login_scope(std::string_view key) {
    if (const auto url = split_url(key)) key = url->authority;
    return std::string(key == "index.docker.io" || key == "registry-1.docker.io" ? "docker.io" : key) + "/";
}

std::string login_in(const std::filesystem::path& file, const std::string& wanted) {
    constexpr std::size_t kMaxFileBytes = 4 << 20;
    std::string login;
    std::size_t longest = 0;
    try {
        const auto entries =
            parse_json(read_text_file(file, kMaxFileBytes)).value("auths", nlohmann::json::object());
        for (const auto& entry : entries.items()) {
            const std::string scope = login_scope(entry.key());
            if (!wanted.starts_with(scope) || scope.size() <= longest) continue;
            longest = scope.size();
            login = decode_base64(entry.value().value("auth", "")).value_or("");
        }
    } catch (const nlohmann::json::exception&) {
        // The parser's message could quote a password.
        throw Error(ExitCode::kUsage, file.string(), "is not a valid file of registry credentials");
    }
    return login;
}

}  // namespace

std::string registry_login(const std::string& server, const std::string& repository,
                           const std::filesystem::path& file) {
    const std::string wanted = login_scope(server) + repository + "/";
    if (!file.empty()) return login_in(file, wanted);
    for (const auto& standard : standard_auth_files()) {
        if (std::error_code ignored; !std::filesystem::exists(standard, ignored)) continue;
        if (std::string login = login_in(standard, wanted); !login.empty()) return login;
    }
    return {};
}

}  // namespace shoal::remote
