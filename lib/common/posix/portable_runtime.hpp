#pragma once

/// A program from a portable archive uses the libraries of one distribution on another.
namespace shoal {

/// Keeps glibc and OpenSSL from loading the host's modules, which were built for other versions of them, and
/// shows OpenSSL the host's certificate authorities. Host names then come from /etc/hosts and DNS alone, and
/// OpenSSL reads a configuration only from OPENSSL_CONF. It does nothing outside a portable archive. Call it
/// before any thread starts.
void adapt_portable_runtime();

/// The host's file of certificate authorities, which is where its distribution keeps it. It is null outside a
/// portable archive, where the libraries' defaults are right, and on a host without such a file.
const char* portable_ca_file();

}  // namespace shoal
