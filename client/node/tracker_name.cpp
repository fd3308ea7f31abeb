#include "client/node/tracker_name.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>

#include "common/posix/file_io.hpp"
#include "common/text/text.hpp"

namespace shoal::node {

std::string with_service_names(std::string_view hosts, const ServiceName& service, std::string_view address) {
    constexpr std::string_view kMark = " # shoal";
    std::string text;
    for (const std::string_view line : split_at(hosts, '\n'))
        if (!line.empty() && !line.ends_with(kMark)) text += fmt::format("{}\n", line);
    return text + fmt::format("{0} {1}.{2}.svc.cluster.local {1}.{2}.svc {1}.{2} {1}{3}\n", address,
                              service.name, service.name_space, kMark);
}

void write_service_names(const std::filesystem::path& file, const ServiceName& service,
                         std::string_view address) {
    constexpr std::size_t kMaxBytes = 16 << 20;
    const std::string present = read_file(file, kMaxBytes);
    const std::string wanted = with_service_names(present, service, address);
    if (wanted == present) return;
    // Without O_TRUNC, a concurrent lookup never finds the file empty.
    const FileDescriptor output(::open(file.c_str(), O_WRONLY | O_CLOEXEC));
    if (output.get() < 0) throw file_error(file.string(), errno);
    if (const int error = write_all(output.get(), wanted)) throw file_error(file.string(), error);
    if (::ftruncate(output.get(), static_cast<off_t>(wanted.size())) != 0)
        throw file_error(file.string(), errno);
}

}  // namespace shoal::node
