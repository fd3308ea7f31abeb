#include "manifest/options/tree_options.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>

#include "common/cli/choice.hpp"
#include "common/cli/options.hpp"
#include "common/posix/current_umask.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/text_file.hpp"
#include "common/text/text.hpp"

namespace shoal::torrentgen {
namespace {

using manifest::Symlinks;

/// One path a line, or separated by NUL as `find -print0` writes them.
std::vector<std::string> read_list(const std::string& file, const std::filesystem::path& content) {
    constexpr std::size_t kMaxBytes = 256u << 20;
    const std::string text = read_file(file, kMaxBytes);
    std::vector<std::string> paths;
    if (is_utf16(text) || !text.contains('\0')) {
        for_each_line(decode_text(text, file), [&](const TextLine& line) {
            if (const std::string_view path = listed_path(line, content); !path.empty())
                paths.emplace_back(path);
        });
        return paths;
    }
    for (const std::string_view path : split_at(text, '\0'))
        if (!path.empty()) paths.emplace_back(path);
    return paths;
}

/// Without a trailing slash, rsync's patterns begin with the source's own name: "/app/private" for "app".
/// That name is removed, unless the source has an entry of the same name.
std::vector<std::string> relative_to_source(std::vector<std::string> patterns,
                                            const std::filesystem::path& source) {
    const std::string prefix = "/" + source.filename().string() + "/";
    std::error_code missing;
    for (std::string& pattern : patterns)
        if (pattern.starts_with(prefix) && pattern != prefix &&
            !std::filesystem::exists(source / source.filename(), missing))
            pattern.erase(0, prefix.size() - 1);
    return patterns;
}

}  // namespace

void add_tree_options(CLI::App& command, TreeOptions& options) {
    const auto add_switch = [&](const std::string& name, TreeOptions::Switch& flags, const std::string& on,
                                const std::string& off) {
        command.add_flag("--" + name, flags.on, on + " (default)");
        command.add_flag("--no-" + name, flags.off, off);
    };
    command.add_option("--include", options.include, "Include only matching paths; repeatable")
        ->type_name("GLOB")
        ->allow_extra_args(false);
    command
        .add_option("--exclude", options.exclude,
                    "Exclude matching paths; '*.o' matches a name at any depth, and '/a/b' matches one path; "
                    "repeatable")
        ->type_name("GLOB")
        ->allow_extra_args(false);
    command
        .add_option(
            "--from-list", options.from_list,
            "Include only the paths listed in FILE; one on each line, relative to PATH; - is standard input")
        ->type_name("FILE");
    command
        .add_option("--allow-open", options.allow_open,
                    "Take matching files even if a program has them open for writing; repeatable")
        ->type_name("GLOB")
        ->allow_extra_args(false);
    add_switch("whole-tree", options.whole_tree,
               "Include dot files, symbolic links, empty directories and executable bits",
               "Include only regular files with visible names, unless other options add more");
    add_switch("hidden", options.hidden, "Include names that start with a dot",
               "Exclude names that start with a dot");
    add_switch("executable", options.executable, "Record which files are executable (BEP 47)",
               "Do not record which files are executable");
    command
        .add_option("--chmod", options.chmod,
                    "Change the permissions that the hosts get, as in a+rX or D750,F640; by default, what is "
                    "private here is private there")
        ->type_name("RULES")
        ->check(not_empty())
        ->allow_extra_args(false);
    add_choice<Symlinks>(command, "--symlinks", options.symlinks,
                         {{"skip", Symlinks::kSkip},
                          {"follow", Symlinks::kFollow},
                          {"keep", Symlinks::kKeep},
                          {"follow-outside", Symlinks::kFollowOutside}},
                         "How to handle symbolic links: skip them, follow them, keep them as links (BEP 47), "
                         "or follow only those that point outside PATH",
                         "keep");
}

void apply_tree_options(const TreeOptions& options, manifest::CreateOptions& create) {
    create.whole_tree = options.whole_tree.value_or(true);
    create.hidden = options.hidden.value_or(create.whole_tree);
    create.executable = options.executable.value_or(create.whole_tree);
    create.symlinks = options.symlinks.value_or(create.whole_tree ? Symlinks::kKeep : Symlinks::kSkip);
    create.include = relative_to_source(options.include, create.content);
    create.exclude = relative_to_source(options.exclude, create.content);
    create.allow_open = relative_to_source(options.allow_open, create.content);
    create.warn_unmatched = true;
    for (const std::string& rules : options.chmod) create.chmod.add(rules, current_umask());
    if (!options.from_list.empty()) create.only = read_list(options.from_list, create.content);
}

}  // namespace shoal::torrentgen
