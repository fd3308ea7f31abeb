#include "client/receive/download/saved_download.hpp"

#include <cerrno>
#include <system_error>

#include "client/content/existing_content.hpp"
#include "client/content/verified_note.hpp"
#include "common/base/error.hpp"

namespace shoal::client {

bool SavedDownload::try_lock() {
    locked_ = destination_.staging().try_lock();
    had_to_wait_ = had_to_wait_ || !locked_;
    request_.was_touched();  // a request to an earlier holder does not count
    return locked_;
}

bool SavedDownload::holder_has_delivered(const manifest::Manifest& manifest) {
    std::error_code missing;
    if (!equivalent(destination_.staging().session_folder() / manifest.name, destination_.path(), missing)) {
        polls_since_delivery_ = 0;
        return false;
    }
    // The note that saves the hashing follows the delivery by a moment, if the file system can store it.
    if (polls_since_delivery_ >= kPollsForNote) return false;
    if (++polls_since_delivery_ < kPollsForNote && destination_.record().wants_all() &&
        !is_noted_verified(manifest, destination_.path()))
        return false;
    polls_since_delivery_ = kPollsForNote;
    return true;
}

void SavedDownload::ask_holder_to_leave() const {
    if (polls_since_delivery_ >= kPollsForNote) request_.touch_if_due();
}

bool SavedDownload::is_asked_to_leave() {
    return locked_ && request_.was_touched();
}

std::optional<std::string> SavedDownload::load_manifest() {
    try {
        return destination_.staging().load_manifest();
    } catch (const Error& error) {
        if (error.error_number() != ENOENT) throw;
        return std::nullopt;  // another process has just removed the staging directory
    }
}

std::vector<std::optional<FileStamp>> SavedDownload::stamps(const manifest::Manifest& manifest) const {
    const std::filesystem::path root = destination_.content_path();
    std::vector<std::optional<FileStamp>> stamps;
    stamps.reserve(manifest.files.size());
    for (const manifest::FileEntry& file : manifest.files)
        stamps.push_back(stamp_of(file_path(manifest, file, root)));
    return stamps;
}

void SavedDownload::save(const manifest::Manifest& manifest, const ResumeDataReady& data, bool stopped) {
    ResumeRecord record{data.have, data.swarm_state, {}, destination_.record().file_choices};
    if (stopped) record.stamps = stamps(manifest);
    destination_.staging().save_resume(encode_resume_record(record));
}

std::optional<ResumeRecord> SavedDownload::load(const manifest::Manifest& manifest) {
    auto record = decode_resume_record(destination_.staging().load_resume().value_or(""));
    if (!record) return std::nullopt;
    // The older version has more than a run that ended within its first piece, or that lost writes.
    if (!destination_.record().reuse.empty() && !any_set(record->have)) {
        delete_recursively(destination_.content_path());
        return std::nullopt;
    }
    const bool valid = record->file_choices == destination_.record().file_choices &&
                       record->have.size() == manifest.piece_count && record->stamps == stamps(manifest);
    return valid ? record : std::nullopt;
}

}  // namespace shoal::client
