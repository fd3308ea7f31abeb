#include "manifest/each/made_record.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <system_error>
#include <utility>
#include <vector>

#include "common/base/digest.hpp"
#include "common/text/bencode_writer.hpp"
#include "common/text/text.hpp"

namespace shoal::each {
namespace {

constexpr std::string_view kTitle = "torrentgen manifests 1 ";
constexpr std::string_view kNone = "-";

template <typename Number>
bool read_number(std::string_view text, Number& out) {
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
    return error == std::errc{} && end == text.data() + text.size();
}

std::string_view or_none(std::string_view text) {
    return text.empty() ? kNone : text;
}

std::string none_to_empty(std::string_view text) {
    return std::string(text == kNone ? std::string_view() : text);
}

}  // namespace

std::string write_record(const MadeRecord& record, std::string_view settings) {
    std::string text = fmt::format("{}{}\n", kTitle, settings);
    for (const auto& [name, made] : record) {
        text +=
            fmt::format("{} {} {} {} {} {} {}\n", made.stamp, made.manifest.size, made.manifest.modified_ns,
                        made.size, or_none(made.info_hash_v1), or_none(made.info_hash_v2), name);
    }
    return text;
}

MadeRecord read_record(std::string_view text, std::string_view settings) {
    MadeRecord record;
    std::string_view title = take_until(text, '\n');
    if (!title.starts_with(kTitle)) return record;
    const bool current = title.substr(kTitle.size()) == settings;
    record.reserve(text.size() / 128);
    while (!text.empty()) {
        std::string_view line = take_until(text, '\n');
        Made made;
        const std::string_view stamp = take_until(line, ' ');
        if (current) made.stamp = stamp;
        const bool good = read_number(take_until(line, ' '), made.manifest.size) &&
                          read_number(take_until(line, ' '), made.manifest.modified_ns) &&
                          read_number(take_until(line, ' '), made.size);
        made.info_hash_v1 = none_to_empty(take_until(line, ' '));
        made.info_hash_v2 = none_to_empty(take_until(line, ' '));
        if (!good || line.empty()) return {};
        record.emplace(line, std::move(made));
    }
    return record;
}

std::string settings_of(const manifest::CreateOptions& options) {
    std::string all;
    BencodeWriter out(all);
    out.begin_list();
    out.integer(static_cast<int>(options.format));
    out.integer(static_cast<std::int64_t>(options.piece_size.value_or(0)));
    for (const auto& tier : options.trackers) out.list(tier);
    for (const auto* list : {&options.web_seeds, &options.dht_nodes, &options.include, &options.exclude,
                             &options.similar, &options.collections}) {
        out.list(*list);
    }
    for (const std::string* text : {&options.comment, &options.source, &options.ssl_ca}) out.string(*text);
    for (const bool flag : {options.is_private, options.hidden, options.executable})
        out.integer(flag ? 1 : 0);
    out.integer(static_cast<int>(options.symlinks));
    if (options.whole_tree) out.string("whole tree");  // absent otherwise, so that older records stay valid
    out.end();
    return sha1_hex(all);
}

}  // namespace shoal::each
