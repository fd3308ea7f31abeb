#include "common/cli/hide_secrets.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "common/text/url_secrets.hpp"

namespace shoal {
namespace {

// Of all programs: each says in its help that a file is the better place.
constexpr std::array<std::string_view, 3> kSecretOptions{"--rpc-auth", "--admin-token", "--shared"};

}  // namespace

void hide_secrets(int argc, char** argv) {
    bool is_secret = false;  // the value of the option before it
    for (int i = 1; i < argc; ++i) {
        const std::string_view word = argv[i];
        const std::string_view option = word.substr(0, word.find('='));
        const bool names_one =
            std::find(kSecretOptions.begin(), kSecretOptions.end(), option) != kSecretOptions.end();
        const std::size_t value = is_secret   ? 0
                                  : names_one ? std::min(option.size() + 1, word.size())
                                              : word.size();
        std::fill(argv[i] + value, argv[i] + word.size(), '*');
        is_secret = !is_secret && names_one && option.size() == word.size();
        cover_url_secrets(argv[i]);
    }
}

}  // namespace shoal
