#pragma once

#include <boost/intrusive/list_hook.hpp>
#include <memory>
#include <utility>

#include "client/receive/transfer.hpp"
#include "client/torrent/promised_space.hpp"
#include "client/torrent/work.hpp"

namespace shoal::client {

class Engine;
class TorrentOwner;

/// For the first base of a class that also derives from Torrent, whose Destination must outlive it.
template <typename Record>
struct RecordedDestination {
    Record record;
    Destination destination{record};
};

/// One copy of a torrent on this host, for every command. An Engine runs it until it is destroyed.
class Torrent : public boost::intrusive::list_base_hook<> {
  public:
    explicit Torrent(Destination& destination) : transfer(destination) {}
    Torrent(Torrent&&) = delete;
    ~Torrent();

    Transfer transfer;
    std::shared_ptr<PromisedSpace::Promise> space;  ///< null unless it is downloading
    /// Has the stamps from before the files were last read or renamed. Null until the content is complete.
    std::unique_ptr<ContentWatch> watch;

    [[nodiscard]] const Work& work() const { return work_; }
    template <typename Kind>
    [[nodiscard]] bool is() const {
        return std::holds_alternative<Kind>(work_);
    }
    /// Null unless it is Inspecting.
    [[nodiscard]] const Inspecting* inspection() const { return std::get_if<Inspecting>(&work_); }
    void begin(Work work) { work_ = std::move(work); }
    /// Makes it Settled, and returns the work that has ended.
    Work end_work() { return std::exchange(work_, Settled{}); }

    /// Makes it Flushing. Returns false if content is moving, which is flushed afterwards.
    bool await_flush();
    /// Asks the swarm to write all verified pieces. TorrentOwner::deliver() follows.
    void request_flush();
    /// Records that other files were chosen during a delivery. Returns false if it is not Delivering.
    bool defer_choices();
    /// Counts a file that has its final name. Returns whether the delivery was waiting only for this one.
    bool count_placed_file();

  private:
    friend class Engine;

    Work work_;
    Engine* engine_ = nullptr;
    TorrentOwner* owner_ = nullptr;
    TorrentId indexed_as_ = 0;
    bool was_rechecked_ = false;  ///< while it stayed in the swarm
};

}  // namespace shoal::client
