#include "client/commands/channel_register.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "channel/root.hpp"
#include "client/channels/channel_tracker.hpp"
#include "client/commands/channel.hpp"
#include "client/commands/channel_file.hpp"
#include "client/commands/channel_root.hpp"
#include "common/base/error.hpp"

namespace shoal::client {
namespace {

using channel::SignedRoot;

/// One channel on its way to all trackers that any of its roots names.
class Registration {
  public:
    Registration(const ChannelFile& file, std::string token)
        : token_(std::move(token)), kept_(load_earlier_roots(file.path)), roots_{file.root} {
        name_trackers(file.root);
        own_trackers_ = trackers_.size();
        while (roots_.size() <= channel::kMostEarlierRoots && roots_.back().root.version > 1) {
            auto before = root_before(roots_.back());
            if (!before) break;
            name_trackers(*before);
            roots_.push_back(std::move(*before));
        }
    }

    void run(bool quiet) const {
        for (std::size_t i = 0; i < trackers_.size(); ++i) {
            try {
                send_to(trackers_[i]);
                if (!quiet) fmt::print("registered at {}\n", trackers_[i].url());
            } catch (const Error& failure) {
                if (i < own_trackers_) throw;
                print_warning(fmt::format(
                    "{}: machines that only know this tracker do not hear of the others", failure.what()));
            }
        }
    }

  private:
    void name_trackers(const SignedRoot& root) {
        for (const std::string& url : root.root.trackers) {
            ChannelTracker tracker(url, token_);
            const bool known =
                std::any_of(trackers_.begin(), trackers_.end(),
                            [&](const ChannelTracker& one) { return one.url() == tracker.url(); });
            if (!known) trackers_.push_back(std::move(tracker));
        }
    }

    /// From this machine, or from a tracker.
    [[nodiscard]] std::optional<SignedRoot> root_before(const SignedRoot& root) const {
        const std::int64_t version = root.root.version - 1;
        const auto fits = [&](const SignedRoot& one) {
            try {
                channel::check_successor(one, root);
                return true;
            } catch (const Error&) {
                return false;
            }
        };
        for (const SignedRoot& one : kept_)
            if (one.root.version == version && fits(one)) return one;
        for (const ChannelTracker& tracker : trackers_) {
            try {
                const std::string file = tracker.root(root.root.name, version);
                if (file.empty()) continue;
                SignedRoot one = channel::read_signed_root(file, tracker.url());
                if (fits(one)) return one;
            } catch (const Error&) {  // run() says what is wrong with it
            }
        }
        return std::nullopt;
    }

    void send_to(const ChannelTracker& tracker) const {
        const std::string& name = roots_.front().root.name;
        const std::string newest = tracker.root(name);
        const std::int64_t there =
            newest.empty() ? 0 : channel::read_signed_root(newest, tracker.url()).root.version;
        const auto send = [&](const SignedRoot& root) {
            tracker.send_root(channel::write_signed_root(root));
        };
        for (std::size_t i = roots_.size(); i-- > 1;)
            if (roots_[i].root.version > there) send(roots_[i]);
        send(roots_.front());
        // One that was registered with a later root alone lacks those before it.
        for (const SignedRoot& root : roots_) {
            if (root.root.version >= there || !tracker.root(name, root.root.version).empty()) continue;
            send(root);
        }
    }

    std::string token_;
    std::vector<SignedRoot> kept_;   ///< by this machine
    std::vector<SignedRoot> roots_;  ///< the newest first, without a gap
    std::vector<ChannelTracker> trackers_;
    std::size_t own_trackers_ = 0;  ///< the newest root's, which come first
};

}  // namespace

void register_channel(const std::string& name_or_file, const std::string& token, bool json) {
    Registration(load_channel(name_or_file), token).run(json);
    if (json) show_root(name_or_file, true);
}

}  // namespace shoal::client
