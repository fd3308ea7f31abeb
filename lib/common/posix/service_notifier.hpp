#pragma once

#include <string>
#include <string_view>
#include <utility>

namespace shoal {

/// Tells the service manager how we are (the protocol of sd_notify(3)). Does nothing where nobody listens.
class ServiceNotifier {
  public:
    /// @param address  of its socket: a path, or "@name" for an abstract one; empty: nobody listens
    explicit ServiceNotifier(std::string address) : address_(std::move(address)) {}
    /// To whom the variable NOTIFY_SOCKET names.
    static ServiceNotifier of_environment();

    /// @param state  "READY=1", "RELOADING=1", "STOPPING=1", "WATCHDOG=1", "STATUS=..."; several in lines
    /// @return whether it was delivered
    bool send(std::string_view state) const;

  private:
    std::string address_;
};

}  // namespace shoal
