#pragma once

#include <string>
#include <string_view>

namespace shoal::client {

struct PortableArchive {
    std::string bytes;     ///< a tar.gz file; for kDaemon a tar file
    std::string id;        ///< its short_digest()
    std::string launcher;  ///< its bin/shoal
    bool has_library_licenses = false;
};

/// The copy that a push puts in a host's cache lacks the other programs, libcurl and the libraries' licenses.
/// That of `fleet join` has libcurl too. It is not compressed, because gzip is slower than a fleet's network.
enum class ArchiveContent { kAll, kDaemon, kShoalOnly };

/// The first 16 hex digits of the SHA-256.
std::string short_digest(std::string_view bytes);

/// Packs the running shoal, and shoal-tracker and torrentgen if they are in its directory, for any Linux with
/// the same processor architecture. The same programs and libraries give the same bytes, also when shoal runs
/// from such an archive. Throws Error.
///
///     bin/NAME                  the launcher (launcher.cpp), which may be called through a symbolic link
///     lib/shoal/programs/NAME   the program
///     lib/shoal/loader/NAME     the dynamic loader, named so that ps and pkill see the program's name
///     lib/shoal/*.so.*          the libraries, where ldconfig does not find them even in /usr/local
///     lib/shoal/curl/           libcurl, and the libraries that only it needs
///     lib/shoal/licenses/
PortableArchive portable_archive(ArchiveContent content = ArchiveContent::kAll);

/// 16 hex digits that identify the running shoal with its loader and libraries. Throws Error.
std::string running_program_id();

}  // namespace shoal::client
