#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace shoal::client::push {

/// A host of a push. Only ssh uses the parts of its name.
struct Host {
    std::string name;  ///< as it is reported, and given to other launchers
    std::string address{};
    std::string user{};  ///< this and the next two may be empty
    std::string port{};
    std::string identity_file{};
    std::string zone{};                   ///< empty: the host finds its own
    bool port_may_be_count = false;       ///< MPICH's "HOST:PROCESSES" looks like pssh's "HOST:PORT"
    std::optional<std::string> labels{};  ///< separated by commas
};

/// Expands the values of --hosts, which docs/input.md describes, and warns about what it ignores. Throws
/// Error: kUsage, also for a name that a launcher or a shell could misinterpret, and kFileSystem.
std::vector<Host> expand_hosts(const std::vector<std::string>& lists,
                               const std::function<void(const std::string&)>& warn);

}  // namespace shoal::client::push
