#include "client/receive/download/saved_download.hpp"

#include "client/content/existing_content.hpp"

namespace shoal::client {
namespace {

std::vector<std::optional<FileStamp>> staged_stamps(const Destination& destination,
                                                    const manifest::Manifest& manifest) {
    const std::filesystem::path root = destination.content_path();
    std::vector<std::optional<FileStamp>> stamps;
    stamps.reserve(manifest.files.size());
    for (const manifest::FileEntry& file : manifest.files)
        stamps.push_back(stamp_of(file_path(manifest, file, root)));
    return stamps;
}

}  // namespace

void save_download(Destination& destination, const manifest::Manifest& manifest, const ResumeDataReady& data,
                   bool stopped) {
    ResumeRecord record{data.have, data.swarm_state, {}, destination.record().file_choices};
    if (stopped) record.stamps = staged_stamps(destination, manifest);
    destination.staging().save_resume(encode_resume_record(record));
}

std::optional<ResumeRecord> load_download(Destination& destination, const manifest::Manifest& manifest) {
    auto record = decode_resume_record(destination.staging().load_resume().value_or(""));
    if (!record) return std::nullopt;
    // The older version has more than a run that ended within its first piece, or that lost writes.
    if (!destination.record().reuse.empty() && !any_set(record->have)) {
        delete_recursively(destination.content_path());
        return std::nullopt;
    }
    const bool valid = record->file_choices == destination.record().file_choices &&
                       record->have.size() == manifest.piece_count &&
                       record->stamps == staged_stamps(destination, manifest);
    return valid ? record : std::nullopt;
}

}  // namespace shoal::client
