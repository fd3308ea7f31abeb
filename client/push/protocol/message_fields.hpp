#pragma once

#include <string>
#include <type_traits>

namespace shoal::client::push {

/// A string that need not be UTF-8, and travels as Base64.
struct Binary {
    std::string& bytes;
};

/// Each type in a message has an overload that calls `field(key, member)` for its members. Reading and
/// writing share that one list.
template <typename Message, typename Field>
void for_each_field(Message&, const Field&) {
    static_assert(std::is_empty_v<Message>);
}

}  // namespace shoal::client::push
