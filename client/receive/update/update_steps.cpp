#include "client/receive/update/update_steps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "client/receive/update/directories.hpp"
#include "common/text/text.hpp"

namespace shoal::client {
namespace {

constexpr std::string_view kStepsHeader = "shoal update 1\n";

/// Returns the atomic directory that holds `path`, or else `path`.
std::string_view unit_of(const UpdatePlan& plan, std::string_view path) {
    for (std::string_view above = path; !above.empty();)
        if (above = parent_of(above); plan.atomic.contains(above)) return above;
    return path;
}

}  // namespace

std::vector<UpdateStep> order_steps(const UpdatePlan& plan, const std::filesystem::path& staged,
                                    const std::filesystem::path& live) {
    using enum UpdateStep::Kind;
    std::vector<UpdateStep> steps;
    for (const std::string& path : plan.atomic)
        steps.push_back({kTakeOut, path, inode_of(text_below(live, path))});
    for (const std::string& path : plan.outgoing) steps.push_back({kOutgoing, path});
    for (const std::string& path : plan.incoming)
        steps.push_back({kIncoming, path, inode_of(text_below(staged, path))});
    for (const std::string& path : plan.atomic) steps.push_back({kPutBack, path});
    // In a Hugging Face cache or a git repository, "refs" must not name what has not arrived yet. Outgoing
    // entries go first, because a file system that ignores case may take a new name for one of them.
    std::ranges::stable_sort(steps, {}, [&](const UpdateStep& step) {
        const std::string_view unit = unit_of(plan, step.path);
        return std::tuple(unit.substr(0, unit.find('/')) == "refs", !plan.outgoing.contains(unit), unit);
    });
    if (!plan.keeps_old) return steps;
    for (const std::string& directory : plan.merged)
        for (const std::string& name : names_in(path_below(staged, directory)))
            if (const std::string path = child_of(directory, name);
                !plan.incoming.contains(path) && !plan.merged.contains(path))
                steps.push_back({kCopy, path});
    return steps;
}

std::string encode_steps(const std::vector<UpdateStep>& steps) {
    std::string bytes(kStepsHeader);
    for (const UpdateStep& step : steps)
        bytes.append(fmt::format("{} {} {}", static_cast<char>(step.kind), step.inode, step.path))
            .push_back('\0');
    return bytes;
}

std::vector<UpdateStep> decode_steps(std::string_view bytes) {
    if (!bytes.starts_with(kStepsHeader) || !bytes.ends_with('\0')) return {};
    std::vector<UpdateStep> steps;
    for (bytes.remove_prefix(kStepsHeader.size()); !bytes.empty();) {
        std::string_view line = take_until(bytes, '\0');
        const std::string_view letter = take_until(line, ' ');
        const auto inode = parse_number<std::uint64_t>(take_until(line, ' '));
        if (!inode || letter.size() != 1 || letter.find_first_not_of("toipc") != std::string_view::npos)
            return {};
        steps.push_back({static_cast<UpdateStep::Kind>(letter.front()), std::string(line), *inode});
    }
    return steps;
}

}  // namespace shoal::client
