#pragma once

#include <cstdint>  // Debian 12's SQLiteCpp needs this first.

#include <SQLiteCpp/Database.h>
#include <SQLiteCpp/Statement.h>

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "client/daemon/state/state_store.hpp"

namespace shoal::daemon {

/// The tables of `state.db`, as text and bytes. Throws Error (kFileSystem).
class StateStore::Database {
  public:
    /// Opens or creates it. One that is damaged is set aside as state.db.damaged, and what can still be read
    /// of it goes into a new one.
    explicit Database(const std::filesystem::path& file);

    [[nodiscard]] std::vector<TorrentNumber> numbers();
    [[nodiscard]] std::optional<std::string> record(TorrentNumber number) { return read(record_, number); }
    [[nodiscard]] std::optional<std::string> manifest(TorrentNumber number) {
        return read(manifest_, number);
    }
    /// Only in at_once().
    void save_record(TorrentNumber number, const std::string& text) { write(save_record_, number, text); }
    /// The same.
    void save_manifest(TorrentNumber number, const std::string& bytes) {
        write(save_manifest_, number, bytes);
    }
    void remove_record(TorrentNumber number) { remove(remove_record_, number); }
    void remove_manifest(TorrentNumber number) { remove(remove_manifest_, number); }
    void remove_orphans();
    void flush();
    /// All that `work` writes, or nothing of it. Where there was no room `work` is called again.
    void at_once(const std::function<void()>& work);

  private:
    std::optional<std::string> read(SQLite::Statement& statement, TorrentNumber number);
    void write(SQLite::Statement& statement, TorrentNumber number, const std::string& bytes);
    void remove(SQLite::Statement& statement, TorrentNumber number);
    template <typename Work>
    void with_room(const Work& work);
    template <typename Work>
    auto attempt(const Work& work) -> decltype(work());

    std::filesystem::path file_;
    SQLite::Database database_;
    SQLite::Statement record_;
    SQLite::Statement manifest_;
    SQLite::Statement save_record_;
    SQLite::Statement save_manifest_;
    SQLite::Statement remove_record_;
    SQLite::Statement remove_manifest_;
    bool behind_ = false;  ///< something was written since the last flush
};

}  // namespace shoal::daemon
