#pragma once

#include <curl/curl.h>

#include <filesystem>

namespace shoal {

/// The functions of libcurl, which is loaded at its first use. It depends on about 25 other libraries, which
/// would slow down the start of every command and enlarge the archive that `push --install` sends to a host.
class Libcurl {
    /// Throws Error if the library or the function is missing.
    static void* find(const char* name);

  public:
// NOLINTBEGIN(bugprone-macro-parentheses): the argument is the name of a member
#define SHOAL_CURL_FUNCTION(name) \
    decltype(&curl_##name) name = reinterpret_cast<decltype(&curl_##name)>(find("curl_" #name))
    // NOLINTEND(bugprone-macro-parentheses)
    SHOAL_CURL_FUNCTION(easy_cleanup);
    SHOAL_CURL_FUNCTION(easy_getinfo);
    SHOAL_CURL_FUNCTION(easy_init);
    SHOAL_CURL_FUNCTION(easy_perform);
    SHOAL_CURL_FUNCTION(easy_reset);
    SHOAL_CURL_FUNCTION(easy_setopt);
    SHOAL_CURL_FUNCTION(easy_strerror);
    SHOAL_CURL_FUNCTION(free);
    SHOAL_CURL_FUNCTION(getdate);
    SHOAL_CURL_FUNCTION(global_init);
    SHOAL_CURL_FUNCTION(multi_add_handle);
    SHOAL_CURL_FUNCTION(multi_cleanup);
    SHOAL_CURL_FUNCTION(multi_info_read);
    SHOAL_CURL_FUNCTION(multi_init);
    SHOAL_CURL_FUNCTION(multi_perform);
    SHOAL_CURL_FUNCTION(multi_poll);
    SHOAL_CURL_FUNCTION(multi_remove_handle);
    SHOAL_CURL_FUNCTION(multi_setopt);
    SHOAL_CURL_FUNCTION(multi_wakeup);
    SHOAL_CURL_FUNCTION(slist_append);
    SHOAL_CURL_FUNCTION(slist_free_all);
    SHOAL_CURL_FUNCTION(url);
    SHOAL_CURL_FUNCTION(url_cleanup);
    SHOAL_CURL_FUNCTION(url_get);
    SHOAL_CURL_FUNCTION(url_set);
#undef SHOAL_CURL_FUNCTION

    /// The file from which the library was loaded.
    [[nodiscard]] std::filesystem::path path() const;
};

/// Throws Error if libcurl is not installed.
const Libcurl& libcurl();

}  // namespace shoal
