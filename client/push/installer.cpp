#include "client/push/installer.hpp"

#include <utility>

#include "client/portable/portable_archive.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/portable_root.hpp"
#include "hashing/hex_digest.hpp"

namespace shoal::client::push {
namespace {

std::string program_id_line() {
    constexpr std::size_t kMaxBytes = std::size_t{2} << 30;
    constexpr std::size_t kDigits = 16;
    // In a portable archive, the process's executable is the dynamic loader.
    const auto root = portable_root();
    const std::string program =
        read_file(root ? *root / "lib/shoal/programs/shoal" : "/proc/self/exe", kMaxBytes);
    return hashing::hex_digest(hashing::Algorithm::kSha256, program).substr(0, kDigits) + "\n";
}

std::string size_line_and_archive() {
    const std::string bytes = portable_archive().bytes;
    return std::to_string(bytes.size()) + "\n" + bytes;
}

}  // namespace

const SharedBytes& Installer::program_id() {
    return prepare(program_id_, program_id_line);
}

const SharedBytes& Installer::archive() {
    return prepare(archive_, size_line_and_archive);
}

const SharedBytes& Installer::prepare(Answer& answer, std::string (*work)()) {
    answer.task.start(work, wake_);
    if (auto bytes = answer.task.take()) answer.bytes = shared_bytes(std::move(*bytes));
    return answer.bytes;
}

}  // namespace shoal::client::push
