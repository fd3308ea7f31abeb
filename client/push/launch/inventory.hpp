#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::client::push {

struct InventoryHost {
    std::string name;                              ///< may end with ":PORT"
    std::map<std::string, std::string> variables;  ///< including those of its groups
};

/// Whether the text has a section or a KEY=VALUE. Open MPI's "HOST slots=8" is a valid inventory too.
bool is_inventory(std::string_view text);

/// Returns the hosts of one group, or of "all", in Ansible's INI format. Throws Error (kUsage).
std::vector<InventoryHost> parse_inventory(std::string_view text, const std::string& group);

}  // namespace shoal::client::push
