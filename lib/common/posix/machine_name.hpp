#pragma once

#include <sys/utsname.h>

#include <string>

namespace shoal {

inline std::string machine_name() {
    utsname system{};
    ::uname(&system);
    return system.nodename;
}

}  // namespace shoal
