#include "client/channels/publish/rollback_note.hpp"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/base64.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::client {

void write_rollback_note(const std::filesystem::path& path, const channel::SignedHead& head,
                         const channel::Change& change, const Warn& warn) {
    nlohmann::json out{{"head", encode_base64(channel::write_head(head))}, {"after", nullptr}};
    if (change.replaces != 0) out["after"] = change.replaces;
    try {
        write_file_atomically(path, dump_json_exactly(out), Overwrite::kYes);
    } catch (const Error& failure) {
        warn(fmt::format(
            "{}: if this rollback is interrupted, check 'shoal channel status' before you repeat it",
            failure.what()));
    }
}

std::optional<channel::Change> read_rollback_note(const std::filesystem::path& path,
                                                  const channel::SignedHead& head) {
    constexpr std::size_t kMaxBytes = 4096;
    if (!is_there(path)) return std::nullopt;
    const auto in = try_parse_json(read_file(path, kMaxBytes));
    if (!in.is_object() || !in.contains("after") ||
        in.value("head", nlohmann::json()) != encode_base64(channel::write_head(head)))
        return std::nullopt;
    return channel::Change{channel::Change::Action::kRollback, channel::Change::State::kInProgress,
                           head.head.newest(), head.head.newest(),
                           in["after"].is_number_integer() ? in["after"].get<std::int64_t>() : 0};
}

}  // namespace shoal::client
