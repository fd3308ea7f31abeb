#include "client/receive/staging/flush_watch.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <cerrno>
#include <condition_variable>
#include <fstream>
#include <mutex>
#include <string>
#include <utility>

#include "common/base/error.hpp"

namespace shoal::client {
namespace {

/// See Documentation/block/stat.rst of Linux.
std::optional<std::uint64_t> read_sectors_written(const std::filesystem::path& statistics) {
    constexpr int kField = 7;
    std::ifstream fields(statistics);
    std::uint64_t value = 0;
    for (int field = 0; field < kField; ++field) fields >> value;
    return fields ? std::optional(value) : std::nullopt;
}

std::uint64_t read_unwritten_pages(const std::filesystem::path& statistics) {
    std::ifstream lines(statistics);
    std::uint64_t pages = 0;
    std::string name;
    for (std::uint64_t value = 0; lines >> name >> value;)
        if (name == "nr_dirty" || name == "nr_writeback") pages += value;
    return pages;
}

}  // namespace

FlushWatch::FlushWatch(dev_t device, const std::filesystem::path& root)
    : device_statistics_(root / fmt::format("sys/dev/block/{}:{}/stat", major(device), minor(device))),
      memory_statistics_(root / "proc/vmstat"),
      sectors_written_(read_sectors_written(device_statistics_)),
      fewest_unwritten_(read_unwritten_pages(memory_statistics_)) {}

bool FlushWatch::has_advanced() {
    if (const auto sectors = read_sectors_written(device_statistics_))
        return std::exchange(sectors_written_, sectors) != sectors;
    // Writes to other disks make this number fall too, but they cannot hide a hung file system for ever.
    const std::uint64_t unwritten = read_unwritten_pages(memory_statistics_);
    if (unwritten >= fewest_unwritten_) return false;
    fewest_unwritten_ = unwritten;
    return true;
}

std::jthread watch_flush(const std::filesystem::path& directory, std::function<void()> on_progress) {
    struct stat info {};
    if (::stat(directory.c_str(), &info) != 0) throw file_error(directory.string(), errno);
    return std::jthread(
        [device = info.st_dev, on_progress = std::move(on_progress)](const std::stop_token& stop) {
            FlushWatch watch(device);
            std::mutex mutex;
            std::unique_lock lock(mutex);
            std::condition_variable_any stopped;
            while (!stopped.wait_for(lock, stop, std::chrono::milliseconds(500),
                                     [&] { return stop.stop_requested(); }))
                if (watch.has_advanced()) on_progress();
        });
}

}  // namespace shoal::client
