#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

namespace shoal::client::push {

/// The Slurm job in which this process runs.
struct SlurmJob {
    std::vector<std::string> nodes;                 ///< none outside a job
    std::map<std::string, std::size_t> components;  ///< by node; empty unless the job is heterogeneous

    static SlurmJob current();
    [[nodiscard]] std::size_t component_of(const std::string& node) const;
    /// srun and its options for one task on each of these nodes, which belong to one component.
    [[nodiscard]] std::vector<std::string> srun_for(const std::vector<std::string>& step_nodes) const;
};

/// This process's environment without the variables from which srun would take options.
std::vector<std::string> srun_environment();

}  // namespace shoal::client::push
