#pragma once

/// Read before every source that uses libtorrent, where clang compiles on Linux. Distributions build the
/// library with g++, and two of its headers would declare other layouts under clang.

#include <cstddef>
#include <memory>
#include <type_traits>

// Release 2.0.8 mistakes clang for g++ 4, and then aligns the entries of a send buffer differently.
#if __has_include(<libtorrent/aux_/aligned_storage.hpp>)
#pragma push_macro("__GNUC__")
#undef __GNUC__
#include <libtorrent/aux_/aligned_storage.hpp>
#pragma pop_macro("__GNUC__")
#pragma clang diagnostic push
#pragma clang diagnostic ignored "-Wdeprecated-declarations"
static_assert(alignof(libtorrent::aux::aligned_storage<32>::type) == alignof(std::max_align_t));
#pragma clang diagnostic pop
#endif

#include <libtorrent/config.hpp>
#include <libtorrent/debug.hpp>
#include <libtorrent/error_code.hpp>

// A connection has memory for two handlers, and more of it under clang.
#pragma push_macro("__clang__")
#undef __clang__
#include <libtorrent/aux_/allocating_handler.hpp>
#pragma pop_macro("__clang__")

// Only g++ needs as much for reading as for writing.
static_assert(libtorrent::aux::read_handler_max_size == libtorrent::aux::write_handler_max_size);
