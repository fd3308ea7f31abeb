// Loaded first, it lets a program find reflinks (FICLONE) on any file system, or with REFLINKS=0 on none.
// They are copies.

#include <dlfcn.h>
#include <linux/fs.h>
#include <sys/sendfile.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdarg>
#include <cstdint>
#include <cstdlib>
#include <string_view>

extern "C" int ioctl(int file, unsigned long request, ...) {
    std::va_list rest;
    va_start(rest, request);
    void* const argument = va_arg(rest, void*);
    va_end(rest);
    if (request != FICLONE) {
        using Ioctl = int (*)(int, unsigned long, ...);
        static const auto next = reinterpret_cast<Ioctl>(::dlsym(RTLD_NEXT, "ioctl"));
        return next(file, request, argument);
    }
    const char* const wish = std::getenv("REFLINKS");
    if (wish != nullptr && std::string_view(wish) == "0") {
        errno = EOPNOTSUPP;
        return -1;
    }
    const int from = static_cast<int>(reinterpret_cast<std::intptr_t>(argument));
    struct stat info {};
    if (::fstat(from, &info) != 0) return -1;
    for (off_t offset = 0; offset < info.st_size;)
        if (::sendfile(file, from, &offset, static_cast<std::size_t>(info.st_size - offset)) <= 0) return -1;
    return 0;
}
