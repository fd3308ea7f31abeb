// bin/NAME of a portable archive. It starts lib/shoal/programs/NAME with the archive's dynamic loader and
// libraries. It needs neither a shell nor /proc, and sets no variable that other programs would inherit.
// Under another name it fetches the archive for a push; see relay_command.hpp.

#include <sys/auxv.h>
#include <sys/random.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "client/portable/relay_command.hpp"

namespace {

using Path = std::array<char, 2 * PATH_MAX>;

int fail(const char* name, const char* path) {
    std::fprintf(stderr, "%s: %s: %s: unpack the whole archive, and link to bin/%s instead of copying it\n",
                 name, path, std::strerror(errno), name);
    return 1;
}

}  // namespace

int main(int argc, char** argv) {
    // NOLINTNEXTLINE(performance-no-int-to-ptr)
    const auto* const called = reinterpret_cast<const char*>(::getauxval(AT_EXECFN));
    char* const root = ::realpath(called, nullptr);
    if (root == nullptr) return fail("shoal", called);
    char* const name = std::strrchr(root, '/') + 1;
    if (std::string_view(name).starts_with(shoal::client::kRelayCommand) && argc == 2)
        return shoal::client::run_relay_command(argv[1]);
    name[-1] = '\0';
    if (char* const bin = std::strrchr(root, '/')) *bin = '\0';

    if (char byte = 0; ::getrandom(&byte, 1, GRND_NONBLOCK) < 0 && errno == ENOSYS) {
        std::fprintf(stderr, "%s: the kernel lacks the system call getrandom: use Linux 3.17 or later\n",
                     name);
        return 1;
    }

    Path loader{};
    Path program{};
    std::snprintf(loader.data(), loader.size(), "%s/lib/shoal/loader/%s", root, name);
    std::snprintf(program.data(), program.size(), "%s/lib/shoal/programs/%s", root, name);

    // The loader splits its path at colons before it expands $ORIGIN, so the directory may have any name.
    const std::array<const char*, 7> first{
        loader.data(), "--inhibit-cache", "--library-path", "$ORIGIN/..:$ORIGIN/../curl",
        "--argv0",     argv[0],           program.data()};
    const auto count = static_cast<std::size_t>(argc);
    auto* const arguments = static_cast<const char**>(std::calloc(first.size() + count, sizeof(char*)));
    if (arguments == nullptr) return fail(name, program.data());
    std::copy_n(argv + 1, count, std::ranges::copy(first, arguments).out);  // with the final null pointer
    ::execv(loader.data(), const_cast<char* const*>(arguments));
    return fail(name, loader.data());
}
