#pragma once

#include <atomic>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.hpp"
#include "common/posix/file_descriptor.hpp"
#include "common/posix/file_lock.hpp"
#include "manifest/each/made_record.hpp"

namespace shoal::each {

/// A manifest that is written, but not under its name yet.
struct Staged {
    std::string name;       ///< it is to have in the folder
    std::string temporary;  ///< path in the hidden folder
    bool replace = false;   ///< what has that name goes
    FileStamp look;
    std::optional<Error> trouble;  ///< why it did not get its name
};

/// The folder that manifests are written to.
///
///     OUT/model-1.bin.torrent ...
///     OUT/.torrentgen/made          the record of what was made of which content
///     OUT/.torrentgen/coming-N      manifests that get their names before that record knows of them
///     OUT/.torrentgen/new-K/N       written, and waiting to be on the disk before it gets its name
///
/// So a name never stands for half a manifest, whenever the program or the machine stops, and thousands of
/// manifests wait for the disk once and not each.
class ManifestFolder {
  public:
    /// Makes the folder where there is none, and removes what a killed run left waiting. Throws Error
    /// (kFileSystem), also where another run writes to it.
    explicit ManifestFolder(std::filesystem::path folder);
    ManifestFolder(const ManifestFolder&) = delete;
    ManifestFolder& operator=(const ManifestFolder&) = delete;
    ~ManifestFolder();

    [[nodiscard]] std::string path_of(const std::string& name) const { return (folder_ / name).string(); }
    /// Nothing where no file has that name.
    [[nodiscard]] std::optional<FileStamp> look(const std::string& name) const;
    /// It held nothing when this run began. A look for a name waits while other manifests get theirs.
    [[nodiscard]] bool was_empty() const { return was_empty_; }

    /// Any number of threads at once. Throws Error (kFileSystem).
    Staged stage(const std::string& name, std::string_view bytes, bool replace, mode_t mode = 0666);
    /// Has the disk take them all, then gives them their names.
    void deliver(std::vector<Staged>& manifests) const;

    /// Empty where there is none.
    [[nodiscard]] std::string read_record() const;
    /// It takes the place of all notes.
    void write_record(std::string_view text);
    /// Before deliver(): a run that is killed writes no record, and the next one must know whose these are.
    void write_note(std::string_view text);
    /// Those that a killed run has left, the oldest first. Before write_note() and write_record().
    [[nodiscard]] std::vector<std::string> read_notes();

  private:
    void remove_waiting() const;
    [[nodiscard]] std::filesystem::path note_path(unsigned number) const;
    /// @return its descriptor, or -1 with errno
    [[nodiscard]] int make_file(const std::string& temporary, mode_t mode) const;
    /// @return 0 or errno
    [[nodiscard]] int give_name(const Staged& manifest) const;
    void flush(const std::vector<Staged>& manifests) const;

    std::filesystem::path folder_;
    std::filesystem::path own_;  // the hidden folder in it
    FileDescriptor files_;       // the folder, open
    FileLock hidden_;            // own_, open, and locked where the file system has locks
    bool was_empty_ = false;
    unsigned notes_ = 0;
    std::atomic<unsigned> next_{0};
};

}  // namespace shoal::each
