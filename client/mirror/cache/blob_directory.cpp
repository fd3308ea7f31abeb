#include "client/mirror/cache/blob_directory.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "client/mirror/cache/range_check.hpp"
#include "common/base/error.hpp"
#include "common/base/log.hpp"
#include "common/base/time_of_day.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/file_stamp.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/parse_json.hpp"

namespace shoal::mirror {
namespace {

constexpr std::string_view kDirectoryPrefix = "shoal-blob-";
constexpr const char* kRecordName = "record.json";
constexpr const char* kChecksumsName = "checksums-1";
constexpr int kRecordFormat = 1;

bool read_record(BlobDirectory& directory) {
    const std::filesystem::path path = directory.path / kRecordName;
    const auto file = stamp_of(path);
    if (!file) return false;
    try {
        const nlohmann::json record = parse_json(read_file(path, 1 << 20));
        record.at("digest").get_to(directory.id.digest);
        record.at("size").get_to(directory.id.size);
        directory.id.scope = record.value("scope", "");
        record.at("source").get_to(directory.source);
        record.at("closed").get_to(directory.closed);
        record.at("stamp").get_to(directory.stamp);
        directory.last_used = file->modified_ns;
        return record.at("format") == kRecordFormat &&
               (directory.id.is_segment() ? directory.read_checksums().size() ==
                                                directory.id.pieces() * client::PieceChecksums::kSize
                                          : is_digest(directory.id.digest)) &&
               directory.stamp == directory.current_stamp();
    } catch (const std::exception& failure) {
        log::warning("discarding a cached blob", {{"path", path.string()}, {"why", failure.what()}});
        return false;
    }
}

}  // namespace

std::vector<BlobDirectory> BlobDirectory::load_all(const std::filesystem::path& root) {
    std::vector<BlobDirectory> all;
    for (const auto& entry : std::filesystem::directory_iterator(root)) {
        if (!entry.path().filename().native().starts_with(kDirectoryPrefix)) continue;
        BlobDirectory directory;
        directory.path = entry.path();
        read_record(directory) ? all.push_back(directory) : directory.remove();
    }
    return all;
}

void BlobDirectory::create(const std::filesystem::path& root) {
    make_directories(root);
    std::string name = (root / kDirectoryPrefix).string() + "XXXXXX";
    if (::mkdtemp(name.data()) == nullptr) throw file_error(root.native(), errno);
    path = name;
    const std::string content = path / id.file_name();
    const FileDescriptor file(::open(content.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    if (file.get() >= 0 &&
        (::fallocate(file.get(), 0, 0, static_cast<off_t>(id.size)) == 0 || errno == EOPNOTSUPP))
        return;
    const int reason = errno;
    remove();
    throw file_error(root.native(), reason);
}

FileDescriptor BlobDirectory::open() const {
    const std::string content = path / id.file_name();
    FileDescriptor file(::open(content.c_str(), O_RDONLY | O_CLOEXEC));
    if (file.get() < 0) throw file_error(content, errno);
    return file;
}

std::string BlobDirectory::current_stamp() const {
    return stamp_text(stamp_of(path / id.file_name()));
}

std::string BlobDirectory::stamp_text(const std::optional<FileStamp>& stamp) {
    const FileStamp file = stamp.value_or(FileStamp());
    return fmt::format("{} {} {} {}", file.size, file.inode, file.modified_ns, file.changed_ns);
}

void BlobDirectory::commit(int content, const std::string& checksums) const {
    if (::fsync(content) != 0) throw file_error(path.native(), errno);
    write_file_atomically(path / kChecksumsName, checksums, Overwrite::kYes);
    nlohmann::json record{{"format", kRecordFormat}, {"digest", id.digest}, {"size", id.size},
                          {"source", source},        {"closed", closed},    {"stamp", stamp}};
    if (!id.scope.empty()) record["scope"] = id.scope;
    write_file_atomically(path / kRecordName, dump_json(record), Overwrite::kYes);
}

std::string BlobDirectory::read_checksums() const {
    try {
        return read_file(path / kChecksumsName, 64 << 20);
    } catch (const Error&) {
        return {};
    }
}

std::string BlobDirectory::find_damage(const std::stop_token& stop) const {
    const std::string content = path / id.file_name();
    const FileDescriptor file = open();
    if (id.is_segment()) {
        client::PieceChecksums checksums(id.pieces(), read_checksums());
        std::string bytes;
        for (std::uint32_t piece = 0; piece < id.pieces() && !stop.stop_requested(); ++piece)
            if (read_intact_piece(file.get(), id, piece, checksums, bytes).empty())
                return content + " does not match its checksums";
        return {};
    }
    sources::FileDigester digester(kind_of(id.digest), id.size);
    std::vector<char> buffer(1 << 20);
    for (ssize_t count = 1; count > 0 && !stop.stop_requested();) {
        count = ::read(file.get(), buffer.data(), buffer.size());
        if (count < 0) throw file_error(content, errno);
        digester.add({buffer.data(), static_cast<std::size_t>(count)});
    }
    return id.digest.ends_with(':' + digester.finish()) ? "" : content + " does not match its digest";
}

void BlobDirectory::mark_used() {
    last_used = std::chrono::nanoseconds(time_of_day().time_since_epoch()).count();
    ::utimensat(AT_FDCWD, (path / kRecordName).c_str(), nullptr, 0);
}

void BlobDirectory::remove() const {
    std::error_code error;
    std::filesystem::remove(path / id.file_name(),
                            error);  // first, because another thread may still add the record
    std::filesystem::remove_all(path, error);
    if (error)
        log::warning("cannot delete a cached blob", {{"path", path.string()}, {"why", error.message()}});
}

}  // namespace shoal::mirror
