#pragma once

#include <functional>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "client/remote/rpc_client.hpp"

namespace shoal::remote {

/// A daemon that knows only the methods that the test gives it.
class FakeRpc final : public Rpc {
  public:
    std::map<std::string, std::function<nlohmann::json(const nlohmann::json&)>> methods;
    std::vector<std::string> calls;

    nlohmann::json call(const std::string& method, const nlohmann::json& arguments) override {
        calls.push_back(method);
        if (!methods.contains(method)) throw Refusal(method, "method name not recognized");
        return methods.at(method)(arguments);
    }
};

}  // namespace shoal::remote
