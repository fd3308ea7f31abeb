#include "common/fleet/fleet_file.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <map>
#include <utility>

#include "common/base/error.hpp"
#include "common/cli/config_settings.hpp"
#include "common/fleet/secret_text.hpp"
#include "common/net/url.hpp"
#include "common/posix/text_file.hpp"
#include "common/text/text.hpp"

namespace shoal::fleet {
namespace {

/// Format 2 adds `tls`, and 3 the publishers. A file without publishers is written as 2.
constexpr int kNewestFormat = 3;
constexpr std::string_view kPublishersTable = "publish-token-sha256";
constexpr std::string_view kClientTable = "client.";
constexpr std::string_view kCopyAgain = "correct it, or copy the file that 'shoal init' wrote";
constexpr std::size_t kSha256Digits = 64;
constexpr std::size_t kPublicKeyLength = 56;

bool is_alphanumeric_or(std::string_view text, std::string_view others) {
    return std::ranges::all_of(text, [others](char c) {
        return (c >= '0' && c <= '9') || (lower_case(c) >= 'a' && lower_case(c) <= 'z') || others.contains(c);
    });
}

class FleetFileParser {
  public:
    explicit FleetFileParser(std::string source) : source_(std::move(source)) {}

    FleetFile parse(std::string_view text) && {
        const std::vector<ConfigSetting> settings = settings_of(text);
        check_format(settings);
        for (const ConfigSetting& setting : settings) {
            line_ = setting.line;
            if (setting.table.empty())
                read_key(setting);
            else if (setting.table != kPublishersTable)
                read_client(setting);
            else if (is_client_name(setting.key))
                file_.publishers[setting.key] = hex_value(setting, kSha256Digits);
            else if (!setting.key.empty())
                refuse("a publisher's name has letters, digits, '-' and '_'");
        }
        require(!file_.trackers.empty(), "trackers");
        require(!file_.secrets.empty(), "secrets");
        require(!file_.operator_token_sha256.empty(), "operator-token-sha256");
        for (auto& [name, entry] : clients_) {
            line_ = entry.line;
            if (!entry.address || entry.key.empty()) refuse("a client needs an 'address' and a 'key'");
            file_.clients.push_back({name, *entry.address, entry.key});
        }
        return std::move(file_);
    }

  private:
    struct ClientEntry {
        std::size_t line = 0;
        std::optional<IpNetwork> address;
        std::string key;
    };

    [[noreturn]] void refuse(std::string_view why, std::string_view advice = kCopyAgain) const {
        throw Error(ExitCode::kUsage, fmt::format("{}:{}", source_, line_), why, advice);
    }

    void require(bool present, std::string_view key) const {
        if (!present)
            throw Error(ExitCode::kUsage, source_, fmt::format("'{}' is missing or empty", key), kCopyAgain);
    }

    /// The findings of the TOML reader may quote a secret, so only their line number is reported.
    std::vector<ConfigSetting> settings_of(std::string_view text) try {
        return read_settings(text, source_);
    } catch (const ConfigError& failure) {
        line_ = failure.line;
        refuse("this line is not valid TOML, or repeats a key");
    }

    void check_format(const std::vector<ConfigSetting>& settings) {
        const auto format = std::ranges::find(settings, "format", &ConfigSetting::key);
        require(format != settings.end(), "format");
        line_ = format->line;
        if (const int number = parse_number<int>(single(*format)).value_or(0);
            number < 1 || number > kNewestFormat)
            refuse(fmt::format("this version of shoal reads only formats 1 to {}", kNewestFormat),
                   "upgrade shoal");
    }

    [[nodiscard]] const std::string& single(const ConfigSetting& setting) const {
        if (setting.values.size() != 1) refuse("this key takes one value");
        return setting.values.front();
    }

    [[nodiscard]] std::string hex_value(const ConfigSetting& setting, std::size_t digits) const {
        if (!is_hex_of_length(single(setting), digits))
            refuse(fmt::format("'{}' must have {} lower-case hex digits", setting.key, digits));
        return single(setting);
    }

    void read_key(const ConfigSetting& setting) {
        if (setting.key == "trackers") {
            for (const std::string& url : setting.values) {
                const auto tracker = normalized_tracker(url);
                if (!tracker) refuse("a tracker must be a URL such as http://10.0.0.1:6969/announce");
                file_.trackers.push_back(*tracker);
            }
        } else if (setting.key == "secrets") {
            if (!std::ranges::all_of(setting.values, is_secret))
                refuse(fmt::format("a secret must be '{}' followed by 64 hex digits", kSecretPrefix));
            if (setting.values.size() > kMaxSecrets)
                refuse(fmt::format("there are more than {} secrets", kMaxSecrets));
            file_.secrets = setting.values;
        } else if (setting.key == "operator-token-sha256") {
            file_.operator_token_sha256 = hex_value(setting, kSha256Digits);
        } else if (setting.key == "read-token-sha256") {
            file_.read_token_sha256 = hex_value(setting, kSha256Digits);
        } else if (setting.key == "root-keys") {
            for (const std::string& key : setting.values)
                if (key.size() != kPublicKeyLength || !key.starts_with("RW") ||
                    !is_alphanumeric_or(key, "+/"))
                    refuse("a root key must be the second line of a .pub file");
            file_.root_keys = setting.values;
        } else if (setting.key == "tls") {
            file_.tls = single(setting) == "true";
            if (!file_.tls && single(setting) != "false") refuse("'tls' must be true or false");
        } else if (setting.key != "format") {
            refuse("this key is unknown");
        }
    }

    void read_client(const ConfigSetting& setting) {
        if (!setting.table.starts_with(kClientTable) ||
            !is_client_name(setting.table.substr(kClientTable.size())))
            refuse("the only tables are [client.NAME] and [publish-token-sha256]");
        ClientEntry& client = clients_[setting.table.substr(kClientTable.size())];
        if (setting.key.empty()) {
            client.line = setting.line;
        } else if (setting.key == "address") {
            client.address = IpNetwork::parse(single(setting));
            if (!client.address) refuse("'address' must be an IP address or a network");
        } else if (setting.key == "key") {
            client.key = hex_value(setting, kKeyLength);
        } else {
            refuse("a client has only the keys 'address' and 'key'");
        }
    }

    std::string source_;
    std::size_t line_ = 0;
    FleetFile file_;
    std::map<std::string, ClientEntry> clients_;
};

std::string toml_array(const std::vector<std::string>& values) {
    std::string text = "[\n";
    for (const std::string& value : values) text += fmt::format("  \"{}\",\n", value);
    return text + "]";
}

std::string read_private_text(const std::filesystem::path& path) {
    constexpr std::size_t kMaxBytes = std::size_t{1} << 20;
    try {
        struct stat status {};
        if (::stat(path.c_str(), &status) != 0) throw file_error(path.string(), errno);
        if (!S_ISDIR(status.st_mode) && (status.st_mode & (S_IWGRP | S_IRWXO)) != 0)
            throw Error(ExitCode::kUsage, path.string(), "other users can read or change this fleet file",
                        "set its mode to 0640 or 0600");
        return read_text_file(path, kMaxBytes);
    } catch (const Error& failure) {
        if (failure.error_number() != EACCES) throw;
        throw Error(
            ExitCode::kFileSystem, path.string(), "this user cannot read the fleet file",
            "give it mode 0640 and one of this user's groups (shoal-fleet for the packaged services), "
            "or set SHOAL_FLEET=none to work outside the fleet",
            EACCES);
    }
}

}  // namespace

FleetFile parse_fleet_file(const std::string& text, const std::string& name) {
    return FleetFileParser(name).parse(text);
}

FleetFile read_fleet_file(const std::filesystem::path& path) {
    return parse_fleet_file(read_private_text(path), path);
}

std::string fleet_file_text(const FleetFile& file) {
    std::string text = fmt::format(
        "# A shoal fleet. Keep this file secret: anyone who can read it can join the fleet.\n"
        "# 'shoal init' rewrites it, and does not keep other comments.\n"
        "format = {}\ntrackers = {}\nsecrets = {}\nroot-keys = {}\noperator-token-sha256 = \"{}\"\n",
        file.publishers.empty() ? 2 : 3, toml_array(file.trackers), toml_array(file.secrets),
        toml_array(file.root_keys), file.operator_token_sha256);
    if (!file.read_token_sha256.empty())
        text += fmt::format("read-token-sha256 = \"{}\"\n", file.read_token_sha256);
    text += fmt::format("tls = {}\n", file.tls);
    if (!file.publishers.empty()) text += fmt::format("\n[{}]\n", kPublishersTable);
    for (const auto& [name, digest] : file.publishers) text += fmt::format("{} = \"{}\"\n", name, digest);
    for (const StandardClient& client : file.clients)
        text += fmt::format("\n[{}{}]\naddress = \"{}\"\nkey = \"{}\"\n", kClientTable, client.name,
                            client.address.to_string(), client.key);
    return text;
}

std::optional<std::string> normalized_tracker(std::string_view url) {
    const auto parts = split_url(url);
    if (!parts || (parts->scheme != "http" && parts->scheme != "https")) return std::nullopt;
    const std::string_view authority = parts->authority;
    const std::string_view path = parts->target;
    if (authority.empty() || authority.starts_with(':') || !is_alphanumeric_or(authority, ".-_:[]"))
        return std::nullopt;
    const std::size_t colon = authority.rfind(':');
    if (colon != std::string_view::npos && !authority.ends_with(']') &&
        parse_port(authority.substr(colon + 1)).value_or(0) == 0)
        return std::nullopt;
    if (!path.empty() && path != "/" && path != "/announce") return std::nullopt;
    return std::string(parts->server) + "/announce";
}

std::string url_origin(std::string_view url) {
    std::string origin = lower_case(split_url(url).value_or(UrlText()).server);
    if ((origin.starts_with("http:") && origin.ends_with(":80")) ||
        (origin.starts_with("https:") && origin.ends_with(":443")))
        origin.erase(origin.rfind(':'));
    return origin;
}

bool is_client_name(std::string_view name) {
    constexpr std::size_t kMaxLength = 64;
    return !name.empty() && name.size() <= kMaxLength && is_alphanumeric_or(name, "-_");
}

}  // namespace shoal::fleet
