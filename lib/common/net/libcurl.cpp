#include "common/net/libcurl.hpp"

#include <dlfcn.h>

#include "common/base/error.hpp"

namespace shoal {
namespace {

void* require_loaded(void* address) {
    if (address != nullptr) return address;
    throw Error(ExitCode::kFailed, "libcurl cannot be loaded", ::dlerror(),
                "install it; the copy of shoal that push --install has placed on a host does not include it");
}

}  // namespace

void* Libcurl::find(const char* name) {
    static void* const library = require_loaded(::dlopen("libcurl.so.4", RTLD_LAZY));
    return require_loaded(::dlsym(library, name));
}

std::filesystem::path Libcurl::path() const {
    Dl_info library{};
    ::dladdr(reinterpret_cast<const void*>(easy_init), &library);
    return library.dli_fname;
}

const Libcurl& libcurl() {
    static const Libcurl functions;
    return functions;
}

}  // namespace shoal
