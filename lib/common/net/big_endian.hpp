#pragma once

#include <boost/endian/conversion.hpp>
#include <cstring>
#include <string>
#include <string_view>

/// Numbers as networks write them: the highest byte first.
namespace shoal {

template <class Number>
void append_big_endian(std::string& out, Number number) {
    boost::endian::native_to_big_inplace(number);
    out.append(reinterpret_cast<const char*>(&number), sizeof number);
}

/// @param bytes  at least as many as a Number has
template <class Number>
Number read_big_endian(std::string_view bytes) {
    Number number{};
    std::memcpy(&number, bytes.data(), sizeof number);
    return boost::endian::big_to_native(number);
}

}  // namespace shoal
