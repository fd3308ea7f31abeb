#include "client/torrent/torrent.hpp"

#include "client/torrent/engine.hpp"

namespace shoal::client {

Torrent::~Torrent() {
    if (engine_ != nullptr) engine_->forget(*this);
}

bool Torrent::await_flush() {
    if (is<Settled>()) work_ = Flushing{};
    return is<Flushing>();
}

void Torrent::request_flush() {
    if (transfer.is_joined() && await_flush()) transfer.flush();
}

bool Torrent::defer_choices() {
    auto* const delivery = std::get_if<Delivering>(&work_);
    if (delivery != nullptr) delivery->choices_changed = true;
    return delivery != nullptr;
}

bool Torrent::count_placed_file() {
    auto* const delivery = std::get_if<Delivering>(&work_);
    return delivery != nullptr && delivery->files > 0 && --delivery->files == 0;
}

}  // namespace shoal::client
