#include "common/text/dump_json.hpp"

#include <nlohmann/json.hpp>

namespace shoal {

std::string dump_json(const nlohmann::json& value, int indent) {
    return value.dump(indent, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string dump_json(const nlohmann::ordered_json& value, int indent) {
    return value.dump(indent, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string dump_json_exactly(const nlohmann::json& value) {
    return value.dump();
}

}  // namespace shoal
