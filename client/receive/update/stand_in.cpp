#include "client/receive/update/stand_in.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <system_error>

#include "client/content/file_copy.hpp"
#include "client/content/hard_links.hpp"
#include "client/receive/update/access.hpp"
#include "client/receive/update/directories.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/file_stamp.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

struct StandInBuilder {
    const fs::path& staged;
    const fs::path& live;
    const UpdatePlan& plan;
    const fs::path& root;
    const std::function<void()>& step;

    /// @param tree  `staged` or `live`, whichever has the entry
    void add(const fs::path& tree, const std::string& path) const {
        step();
        const std::string from = text_below(tree, path);
        const std::string to = text_below(root, path);
        const auto status = link_status(from);
        if (!status && errno != ENOENT) throw file_error(from, errno);
        if (!status) return;
        if (S_ISDIR(status->st_mode)) {
            create_directory_for(from, to);
            add_entries(tree, path);
        } else if (S_ISREG(status->st_mode)) {
            if (add_hard_link(from, to) == 0) return;
            copy_file_start(from, to, static_cast<std::uint64_t>(status->st_size), [this](const auto&) {
                step();
                return true;
            });
        } else {
            // A socket or FIFO, which appeared after the plan was made, is left out if it cannot be linked.
            if (::link(from.c_str(), to.c_str()) == 0 || !S_ISLNK(status->st_mode)) return;
            std::error_code error;
            fs::copy_symlink(from, to, error);
            if (error) throw file_error(from, error.value());
        }
        copy_attributes(from, to);
    }

    void add_entries(const fs::path& tree, const std::string& directory) const {
        const bool merged = plan.merged.contains(directory);
        for (const std::string& name : names_in(path_below(tree, directory))) {
            const std::string path = child_of(directory, name);
            if (!merged || (!plan.incoming.contains(path) && !plan.outgoing.contains(path))) add(tree, path);
        }
        if (!merged) return;
        for (const std::string& name : names_in(path_below(staged, directory)))
            if (const std::string path = child_of(directory, name); plan.incoming.contains(path))
                add(staged, path);
    }
};

void remove_duplicates(const fs::path& root, const std::string& path, const std::vector<fs::path>& originals,
                       const std::function<void()>& step) {
    step();
    const std::string entry = text_below(root, path);
    const auto status = link_status(entry);
    if (!status) return;
    if (S_ISDIR(status->st_mode)) {
        const WritableDirectory writable(entry);
        for (const std::string& name : names_in(entry))
            remove_duplicates(root, child_of(path, name), originals, step);
        ::rmdir(entry.c_str());
        return;
    }
    const auto has_it = [&](const fs::path& tree) {
        const auto original = link_status(text_below(tree, path));
        return original && (original->st_mode & S_IFMT) == (status->st_mode & S_IFMT) &&
               (original->st_ino == status->st_ino ||
                FileStamp::of(*original).size_and_time() == FileStamp::of(*status).size_and_time());
    };
    if (std::ranges::any_of(originals, has_it))
        S_ISREG(status->st_mode) ? remove_hard_link(entry) : ::unlink(entry.c_str());
}

}  // namespace

void create_stand_ins(const fs::path& staged, const fs::path& live, const UpdatePlan& plan,
                      const fs::path& root, const std::function<void()>& step) {
    for (const std::string& path : plan.atomic) {
        create_private_parents(root, path);
        StandInBuilder{staged, live, plan, root, step}.add(live, path);
    }
}

void remove_stand_ins(const fs::path& root, const std::vector<fs::path>& originals,
                      const std::function<void()>& step) {
    remove_duplicates(root, "", originals, step);
}

void create_private_parents(const fs::path& root, std::string_view path) {
    if (path.empty()) return;
    create_private_parents(root, parent_of(path));
    const fs::path parent = path_below(root, parent_of(path));
    if (::mkdir(parent.c_str(), S_IRWXU) != 0 && errno != EEXIST) throw file_error(parent.string(), errno);
}

}  // namespace shoal::client
