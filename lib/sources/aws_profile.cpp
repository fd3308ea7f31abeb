#include "sources/aws_profile.hpp"

#include <string_view>
#include <system_error>

#include "common/posix/text_file.hpp"
#include "common/text/text.hpp"

namespace shoal::sources {
namespace {

using AwsSections = std::map<std::string, AwsProfile>;

/// "[profile  name] # comment" -> "profile name"
std::string section_name(std::string_view line) {
    const std::string_view inside = trimmed(line.substr(1, line.find(']') - 1));
    const auto blank = inside.find_first_of(" \t");
    if (blank == std::string_view::npos) return std::string(inside);
    return std::string(inside.substr(0, blank)) + " " + std::string(trimmed(inside.substr(blank)));
}

/// A setting that is indented below `s3 =` is called "s3.NAME". Lines that are no setting are ignored: the
/// files belong to other programs, which judge them.
AwsSections read_sections(const std::filesystem::path& file) {
    std::error_code ignored;
    if (!std::filesystem::exists(file, ignored)) return {};
    constexpr std::size_t kMaxBytes = 16 << 20;
    AwsSections sections;
    AwsProfile* section = nullptr;
    std::string parent;
    std::size_t parent_indent = 0;
    for_each_entry(read_text_file(file, kMaxBytes), [&](const TextLine& entry) {
        const std::string_view line = entry.text;
        if (line.starts_with(';')) return;
        if (line.starts_with('[')) {
            section = &sections[section_name(line)];
            parent.clear();
            return;
        }
        const auto equals = line.find('=');
        if (section == nullptr || equals == std::string_view::npos) return;
        const std::string name = lower_case(trimmed(line.substr(0, equals)));
        std::string_view value = line.substr(equals + 1);
        if (name != "credential_process")
            for (const char* comment : {" #", " ;", "\t#", "\t;"})
                value = value.substr(0, value.find(comment));
        value = trimmed(value);
        const std::size_t indent = entry.raw.find_first_not_of(" \t");
        if (!parent.empty() && indent > parent_indent) {
            (*section)[parent + "." + name] = value;
        } else if (value.empty()) {
            parent = name;
            parent_indent = indent;
        } else {
            parent.clear();
            (*section)[name] = value;
        }
    });
    return sections;
}

}  // namespace

std::optional<AwsProfile> read_aws_profile(const std::string& name, const std::filesystem::path& credentials,
                                           const std::filesystem::path& config) {
    std::optional<AwsProfile> profile;
    const auto take = [&](const AwsSections& sections, const std::string& section) {
        const auto found = sections.find(section);
        if (found == sections.end()) return;
        if (!profile) profile.emplace();
        profile->insert(found->second.begin(), found->second.end());
    };
    take(read_sections(credentials), name);
    AwsSections configured = read_sections(config);
    take(configured, "profile " + name);
    if (name == "default") take(configured, name);
    if (profile && profile->contains("services")) {
        const std::string endpoint = configured["services " + profile->at("services")]["s3.endpoint_url"];
        if (!endpoint.empty()) (*profile)["endpoint_url"] = endpoint;
    }
    return profile;
}

}  // namespace shoal::sources
