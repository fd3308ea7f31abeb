#include "client/output/mirror_report.hpp"

#include "client/output/print.hpp"
#include "common/text/printable.hpp"
#include "common/text/units.hpp"

namespace shoal::client {
namespace {

std::string abbreviated_digest(const std::string& digest) {
    constexpr std::size_t kDigits = 12;
    return printable(digest.substr(digest.find(':') + 1, kDigits));
}

std::string blob_state(const remote::MirrorBlob& blob) {
    if (!blob.complete) return "partial";
    return blob.readers > 0 ? "in use" : "cached";
}

}  // namespace

void show_mirrors(const remote::Replies<remote::MirrorState>& replies, bool json) {
    if (json) {
        nlohmann::json list = nlohmann::json::array();
        for (const auto& [host, state] : replies.answers)
            list.push_back(with_host(remote::mirror_json(state), host));
        return print_json(list);
    }
    Table table({host_column(),
                 {"DIGEST"},
                 {"SIZE", Table::kRight},
                 {"STATE"},
                 {"LAST USED", Table::kLeft, 0, 1},
                 {"SOURCE", Table::kLeft, 40}});
    bool has_rows = false;
    for (const auto& [host, state] : replies.answers) {
        has_rows = has_rows || !state.blobs.empty();
        for (const remote::MirrorBlob& blob : state.blobs)
            table.add({host, abbreviated_digest(blob.digest), format_size(blob.size), blob_state(blob),
                       utc(blob.last_used), printable(blob.source)});
    }
    if (has_rows) print_table(table);
    for (const auto& [host, state] : replies.answers)
        fmt::print("{}{}, {} of {}\n", host_prefix(host), count_of(state.blobs.size(), "blob"),
                   format_size(state.size), format_size(state.limit));
}

void show_removals(const remote::Replies<remote::MirrorRemoval>& replies, bool json) {
    nlohmann::json list = nlohmann::json::array();
    for (const auto& [host, removal] : replies.answers) {
        list.push_back(with_host({{"removed", removal.removed}, {"busy", removal.busy}}, host));
        if (json) continue;
        fmt::print("{}removed {}\n", host_prefix(host), count_of(removal.removed.size(), "blob"));
        for (const std::string& digest : removal.busy)
            fmt::print("{}kept {}, which is being read\n", host_prefix(host), abbreviated_digest(digest));
    }
    if (json) print_json(list);
}

}  // namespace shoal::client
