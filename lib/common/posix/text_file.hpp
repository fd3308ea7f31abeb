#pragma once

#include <cstddef>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

/// The one reader of text files that users write: lists, keys, secrets and configurations.
namespace shoal {

/// Whether `bytes` begin with a byte order mark of UTF-16.
bool is_utf16(std::string_view bytes);

/// Removes a leading byte order mark of UTF-8.
std::string_view without_byte_order_mark(std::string_view bytes);

/// Converts a file's bytes to text without a byte order mark, in which every line break is LF. UTF-16 with a
/// byte order mark becomes UTF-8. Other bytes are kept, because a path may be in any encoding. Throws Error
/// (kUsage), which names `source`, for damaged UTF-16 and for NUL bytes.
std::string decode_text(std::string_view bytes, std::string_view source);

/// read_file and decode_text in one; "-" is standard input.
std::string read_text_file(const std::filesystem::path& path, std::size_t max_bytes);

struct TextLine {
    std::size_t number = 0;  ///< starts at 1
    std::string_view raw;    ///< as written, without the line break
    std::string_view text;   ///< without the blanks around it

    /// Whether the line is neither blank nor a comment, which begins with '#'.
    [[nodiscard]] bool is_entry() const { return !text.empty() && !text.starts_with('#'); }
    /// `text` up to a '#' that has blanks on both sides. Any other '#' may be part of a path or a URL.
    [[nodiscard]] std::string_view before_comment() const;
};

/// Calls `visit` for every line of decoded text.
void for_each_line(std::string_view text, const std::function<void(const TextLine&)>& visit);

/// Calls `visit` for every line of decoded text that is neither blank nor a comment.
void for_each_entry(std::string_view text, const std::function<void(const TextLine&)>& visit);

/// The path that a line names. File names may have blanks at their ends and may contain '#', so this is the
/// line as written if such a file exists in `directory`. Otherwise it is the line without blanks and comment,
/// which may be empty.
std::string_view listed_path(const TextLine& line, const std::filesystem::path& directory = {});

}  // namespace shoal
