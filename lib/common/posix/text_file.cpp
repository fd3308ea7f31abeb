#include "common/posix/text_file.hpp"

#include <algorithm>
#include <boost/endian/conversion.hpp>
#include <boost/locale/encoding_utf.hpp>
#include <cstring>
#include <system_error>

#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/text/text.hpp"

namespace shoal {
namespace {

/// @param bytes  begin with the byte order mark
std::string utf8_of_utf16(std::string_view bytes, std::string_view source) try {
    if (bytes.size() % 2 != 0) throw boost::locale::conv::conversion_error();
    std::u16string units(bytes.size() / 2, 0);
    std::memcpy(units.data(), bytes.data(), bytes.size());
    if (units.front() != u'\ufeff')
        for (char16_t& unit : units) unit = boost::endian::endian_reverse(unit);
    return boost::locale::conv::utf_to_utf<char>(units, boost::locale::conv::stop);
} catch (const boost::locale::conv::conversion_error&) {
    throw Error(ExitCode::kUsage, source, "the file is not valid UTF-16", "save it as UTF-8");
}

}  // namespace

bool is_utf16(std::string_view bytes) {
    return bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff");
}

std::string_view without_byte_order_mark(std::string_view bytes) {
    constexpr std::string_view kMark = "\xef\xbb\xbf";
    return bytes.starts_with(kMark) ? bytes.substr(kMark.size()) : bytes;
}

std::string decode_text(std::string_view bytes, std::string_view source) {
    const std::string converted = is_utf16(bytes) ? utf8_of_utf16(bytes, source) : std::string();
    if (is_utf16(bytes)) bytes = converted;
    if (bytes.contains('\0'))
        throw Error(
            ExitCode::kUsage, source,
            "the file contains NUL bytes, so it is binary, UTF-32, or UTF-16 without a byte order mark",
            "save it as UTF-8 text");
    std::string text;
    text.reserve(bytes.size());
    while (!bytes.empty()) {
        bytes = without_byte_order_mark(bytes);  // Concatenated files have one in later lines too.
        const std::size_t end = bytes.find_first_of("\r\n");
        text += bytes.substr(0, end);
        if (end == std::string_view::npos) break;
        text += '\n';
        bytes.remove_prefix(end + (bytes.substr(end).starts_with("\r\n") ? 2 : 1));
    }
    return text;
}

std::string read_text_file(const std::filesystem::path& path, std::size_t max_bytes) {
    return decode_text(read_file(path, max_bytes), path == "-" ? "standard input" : path.string());
}

std::string_view TextLine::before_comment() const {
    const auto blank_at = [this](std::size_t at) { return trimmed(text.substr(at, 1)).empty(); };
    if (!is_entry()) return {};
    for (auto at = text.find('#'); at != std::string_view::npos; at = text.find('#', at + 1)) {
        if (blank_at(at - 1) && blank_at(at + 1)) return trimmed(text.substr(0, at));
    }
    return text;
}

void for_each_line(std::string_view text, const std::function<void(const TextLine&)>& visit) {
    for (std::size_t number = 1; !text.empty(); ++number) {
        const std::string_view raw = take_until(text, '\n');
        visit({number, raw, trimmed(raw)});
    }
}

void for_each_entry(std::string_view text, const std::function<void(const TextLine&)>& visit) {
    for_each_line(text, [&visit](const TextLine& line) {
        if (line.is_entry()) visit(line);
    });
}

std::string_view listed_path(const TextLine& line, const std::filesystem::path& directory) {
    const std::string_view clean = line.before_comment();
    for (const std::string_view written : {line.raw, line.text}) {
        std::error_code ignored;
        if (!written.empty() && written != clean &&
            std::filesystem::exists(std::filesystem::symlink_status(directory / written, ignored)))
            return written;
    }
    return clean;
}

}  // namespace shoal
