#pragma once

#include <sys/types.h>

#include <string_view>
#include <vector>

namespace shoal::manifest {

/// The permission bits and the sticky bit. Owners are not sent, so setuid and setgid must not be either.
inline constexpr mode_t kSentModeBits = 01777;

/// The rules of --chmod, in rsync's syntax: "D750,F640" or "a+rX,go-w". A rule that names no users applies to
/// all, apart from the bits of the umask.
class ChmodRules {
  public:
    /// Appends comma-separated rules. Throws Error (kUsage).
    void add(std::string_view rules, mode_t umask);
    [[nodiscard]] bool empty() const { return rules_.empty(); }
    [[nodiscard]] mode_t apply(mode_t mode, bool is_directory) const;

  private:
    struct Rule {
        bool directories = true;
        bool files = true;
        mode_t clear = 0;
        mode_t set = 0;
        mode_t set_if_executable = 0;  ///< "X"
    };
    static Rule parse(std::string_view text, mode_t umask);

    std::vector<Rule> rules_;
};

}  // namespace shoal::manifest
