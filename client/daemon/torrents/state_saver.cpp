#include "client/daemon/torrents/state_saver.hpp"

#include <cstddef>
#include <utility>

#include "common/base/error.hpp"

namespace shoal::daemon {
namespace {

constexpr std::size_t kAskedAtOnce = 64;  // bounds the memory that the swarm's answers take
constexpr int kWrittenAtOnce = 1000;      // and that of records

}  // namespace

StateSaver::StateSaver(TorrentTable& torrents, StateStore& store, StateHealth& health, client::Swarm& swarm,
                       TorrentGuard guard, Clock clock)
    : torrents_(torrents),
      store_(store),
      health_(health),
      swarm_(swarm),
      guard_(std::move(guard)),
      clock_(std::move(clock)) {}

void StateSaver::touch(const Torrent& torrent) {
    changed_.insert(torrent.number());
}

void StateSaver::touch_soon(const Torrent& torrent) {
    overdue_.insert(torrent.number());
}

void StateSaver::save_now(const Torrent& torrent) {
    touch_soon(torrent);
    save_some();
}

void StateSaver::save_all() {
    overdue_.insert(changed_.begin(), changed_.end());
    changed_.clear();
    save_some();
}

bool StateSaver::knows_all(const Torrent& torrent) {
    return torrent.pieces == 1 && torrent.complete() && torrent.owns_place();
}

void StateSaver::save_some() {
    int written = 0;
    for (auto it = overdue_.begin(); it != overdue_.end() && asked_.size() < kAskedAtOnce;
         it = overdue_.erase(it)) {
        Torrent& torrent = torrents_.at(*it);
        guard_(torrent, [&] {
            if (knows_all(torrent)) {
                write_soon(torrent);
                if (++written % kWrittenAtOnce == 0 || health_.torrents_behind())
                    write_gathered(torrent.number());
                return;
            }
            // What a check has found so far is less than what is saved already.
            if (!torrent.has_metadata || !torrent.transfer.is_joined() || torrent.checking())
                return write(torrent);
            if (!asked_.insert(*it).second) return;
            swarm_.request_resume_data(torrent.transfer.id());
        });
    }
}

void StateSaver::write(const Torrent& torrent) {
    write_soon(torrent);
    write_gathered(torrent.number());
}

void StateSaver::write_without_pieces(const Torrent& torrent) {
    write_soon(torrent, client::ResumeDataReady{});
    write_gathered(torrent.number());
}

void StateSaver::write_soon(const Torrent& torrent) {
    asked_.erase(torrent.number());
    TorrentRecord record = torrent.as_saved(clock_());
    const bool all = knows_all(torrent);
    if (all) record.have = {true};
    const bool swarm_knows_more = !all && torrent.transfer.is_joined() && torrent.has_metadata;
    store_.save_soon(std::move(record), swarm_knows_more);
}

void StateSaver::write_soon(const Torrent& torrent, const client::ResumeDataReady& resume) {
    asked_.erase(torrent.number());
    TorrentRecord record = torrent.as_saved(clock_());
    record.have = resume.have;
    record.swarm_state = resume.swarm_state;
    if (const client::StagedFiles* const files = torrent.transfer.files();
        files != nullptr && record.needs_delivery())
        record.staged_files =
            client::encode_resume_record(files->record(resume.have, torrent.activity.paused));
    store_.save_soon(std::move(record));
    // Then it matters which torrent can be written again.
    if (health_.torrents_behind()) write_gathered(torrent.number());
}

void StateSaver::write_gathered(TorrentNumber number) {
    try {
        store_.write_gathered();
        health_.torrent_written(number);
    } catch (const Error& error) {
        changed_.insert(number);
        health_.torrent_failed(number, error.what());
    }
}

void StateSaver::write_gathered() {
    try {
        store_.write_gathered();
    } catch (const Error& failure) {
        health_.session_failed(failure.what());
    }
}

bool StateSaver::flush() {
    try {
        store_.flush();
        return true;
    } catch (const Error& failure) {
        health_.session_failed(failure.what());
        return false;
    }
}

void StateSaver::forget(TorrentNumber number) {
    for (auto* const list : {&changed_, &overdue_, &asked_}) list->erase(number);
    health_.forget(number);
}

}  // namespace shoal::daemon
