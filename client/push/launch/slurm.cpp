#include "client/push/launch/slurm.hpp"

#include <fmt/format.h>
#include <unistd.h>
#include <algorithm>
#include <array>
#include <cstdlib>
#include <string_view>
#include "common/net/host_list.hpp"

namespace shoal::client::push {

SlurmJob SlurmJob::current() {
    SlurmJob job;
    if (std::getenv("SLURM_JOB_ID") == nullptr) return job;
    for (std::size_t component = 0;; ++component) {
        const char* const list =
            std::getenv(fmt::format("SLURM_JOB_NODELIST_HET_GROUP_{}", component).c_str());
        if (list == nullptr) break;
        for (const ListedHost& node : read_hosts({list}))
            if (job.components.emplace(node.name, component).second) job.nodes.push_back(node.name);
    }
    if (const char* const list = std::getenv("SLURM_JOB_NODELIST"); list != nullptr && job.nodes.empty())
        for (const ListedHost& node : read_hosts({list})) job.nodes.push_back(node.name);
    return job;
}

std::size_t SlurmJob::component_of(const std::string& node) const {
    return components.contains(node) ? components.at(node) : 0;
}

std::vector<std::string> SlurmJob::srun_for(const std::vector<std::string>& step_nodes) const {
    // Without --gres=none, a step asks for all GPUs of the job, which a part of its nodes cannot supply.
    std::vector<std::string> command{"srun",
                                     fmt::format("--nodes={}", step_nodes.size()),
                                     fmt::format("--ntasks={}", step_nodes.size()),
                                     "--ntasks-per-node=1",
                                     "--nodelist=" + compress_hosts(step_nodes),
                                     "--overlap",
                                     "--whole",
                                     "--gres=none",
                                     "--export=ALL",
                                     "--cpu-bind=none",
                                     "--mpi=none",
                                     "--quiet",
                                     "--job-name=shoal-push"};
    if (!components.empty())
        command.push_back(fmt::format("--het-group={}", component_of(step_nodes.front())));
    return command;
}

std::vector<std::string> srun_environment() {
    // Each release of Slurm adds input variables, so this lists the prefixes of those that stay. They
    // identify the cluster, the job and the user.
    constexpr std::array<std::string_view, 10> kKept{
        "SLURM_CLUSTER", "SLURM_CONF", "SLURM_CONTAINER", "SLURM_HET_SIZE", "SLURM_JOBID",
        "SLURM_JOB_ID",  "SLURM_JWT",  "SLURM_SACK_",     "SLURM_UMASK",    "SLURM_WORKING_CLUSTER"};
    // Outside a job, srun allocates the node itself, for which it needs the account and the partition.
    const bool in_job = std::getenv("SLURM_JOB_ID") != nullptr;
    std::vector<std::string> environment;
    for (char** entry = environ; *entry != nullptr; ++entry) {
        const auto begins = [&](std::string_view prefix) {
            return std::string_view(*entry).starts_with(prefix);
        };
        // The credentials for a source stay on the origin.
        if (begins("HF_TOKEN=") || begins("HUGGING_FACE_HUB_TOKEN=") || begins("AWS_")) continue;
        if (!in_job || !(begins("SLURM") || begins("SRUN_")) || std::ranges::any_of(kKept, begins))
            environment.emplace_back(*entry);
    }
    return environment;
}

}  // namespace shoal::client::push
