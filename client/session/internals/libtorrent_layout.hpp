#pragma once

/// Read before every source that uses libtorrent, where clang compiles on Linux. Inside of a connection,
/// libtorrent's headers keep memory for two handlers, and more of it under clang. Distributions build the
/// library with g++, so whatever comes behind that memory would be sought in the wrong place.

#include <libtorrent/config.hpp>
#include <libtorrent/debug.hpp>
#include <libtorrent/error_code.hpp>
#include <memory>
#include <type_traits>

#pragma push_macro("__clang__")
#undef __clang__
#include <libtorrent/aux_/allocating_handler.hpp>
#pragma pop_macro("__clang__")

// Only g++ needs as much for reading as for writing.
static_assert(libtorrent::aux::read_handler_max_size == libtorrent::aux::write_handler_max_size);
