#include "common/text/url_secrets.hpp"

#include <algorithm>
#include <cstring>

namespace shoal {
namespace {

void cover_passwords(char* text) {
    while ((text = std::strstr(text, "://")) != nullptr) {
        text += std::strlen("://");
        char* const host_end = text + std::strcspn(text, "/?#,&\"' ");
        char* at = host_end;
        while (at != text && *at != '@') --at;
        std::fill(text, at, '*');
        text = host_end;
    }
}

/// What stands behind these words.
void cover_behind(char* text, const char* words) {
    while ((text = std::strstr(text, words)) != nullptr) {
        text += std::strlen(words);
        char* const end = text + std::strcspn(text, "/?#%&,:\"' ");
        std::fill(text, end, '*');
        text = end;
    }
}

}  // namespace

void cover_url_secrets(char* text) {
    cover_passwords(text);
    for (const char* words :
         {"/announce/", "%2Fannounce%2F", "%2fannounce%2f", "X-Amz-Signature=", "X-Amz-Security-Token="})
        cover_behind(text, words);
}

std::string without_url_secrets(std::string text) {
    cover_url_secrets(text.data());
    return text;
}

}  // namespace shoal
