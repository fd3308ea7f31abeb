#pragma once

#include <string>

namespace shoal::client {

struct PortableArchive {
    std::string bytes;  ///< a tar.gz file
    std::string id;     ///< the first 16 hex digits of its SHA-256
};

/// Packs the running shoal, and shoal-tracker and torrentgen if they are in its directory, for any Linux with
/// the same processor architecture. The same programs and libraries give the same bytes, also when shoal runs
/// from such an archive. It takes about two seconds and needs GNU tar and gzip. Throws Error.
///
///     bin/NAME                  the launcher (launcher.cpp), which may be called through a symbolic link
///     lib/shoal/programs/NAME   the program
///     lib/shoal/loader/NAME     the dynamic loader, named so that ps and pkill see the program's name
///     lib/shoal/*.so.*          the libraries, where ldconfig does not find them even in /usr/local
///     lib/shoal/licenses/
PortableArchive portable_archive();

}  // namespace shoal::client
