#include "client/session/membership/member_keys.hpp"

#include <algorithm>
#include <utility>

#include "common/net/ip_networks.hpp"

namespace shoal::client {

MemberKeys::MemberKeys(MembershipSource source)
    : source_(std::move(source)),
      current_(std::make_shared<const Membership>(source_())),
      version_(current_->version) {}

bool MemberKeys::refresh(Clock::time_point now) {
    if (now < next_refresh_) return false;
    auto next = std::make_shared<const Membership>(source_());
    next_refresh_ = now + std::chrono::seconds(1);
    if (next->version == version_) return false;
    const Lock lock(mutex_);
    current_ = std::move(next);
    version_ = current_->version;
    return true;
}

std::shared_ptr<const Membership> MemberKeys::current() const {
    const Lock lock(mutex_);
    return current_;
}

bool MemberKeys::admits(const IpAddress& address) const {
    return any_contains(current()->admitted, address);
}

}  // namespace shoal::client
