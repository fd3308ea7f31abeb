#include "client/channels/publish/channel_file.hpp"

#include <fmt/format.h>

#include "channel/bencode_reader.hpp"
#include "channel/channel_name.hpp"
#include "client/channels/publish/fleet_channels.hpp"
#include "client/channels/tracker_api/newest_root.hpp"
#include "client/content/existing_content.hpp"
#include "common/base/error.hpp"
#include "common/posix/file_io.hpp"
#include "common/posix/text_file.hpp"
#include "common/text/bencode_writer.hpp"
#include "common/text/text.hpp"

namespace shoal::client {

namespace fs = std::filesystem;

namespace {

constexpr std::size_t kMostEarlierBytes = channel::kMostEarlierRoots * channel::kMaxChannelFileBytes;

fs::path earlier_path(const fs::path& file) {
    return file.string() + ".earlier";
}

/// For an argument that find_fleet_channel() did not resolve.
fs::path file_of(const std::string& name_or_path, const FleetAccess& fleet) {
    if (is_there(name_or_path) || name_or_path.ends_with(".channel") ||
        !channel::name_problem(name_or_path).empty())
        return name_or_path;
    fs::path path = channel::channel_file_name(name_or_path);
    if (is_there(path) || fleet.path().empty()) return path;
    throw Error(
        ExitCode::kFileSystem, path.string(),
        fmt::format("No such file or directory, and there is no fleet file {}", fleet.path().string()),
        "copy the fleet file to this host, or pass the path of the channel file");
}

/// A channel file is bencoded, so only what an editor adds around it can be undone.
std::string read_channel_bytes(const fs::path& path) {
    const std::string bytes = read_file(path, channel::kMaxChannelFileBytes);
    if (is_utf16(bytes) || bytes.contains("minisign secret key\r"))
        throw Error(ExitCode::kRefused, path.string(),
                    is_utf16(bytes) ? "it was converted to UTF-16" : "its line breaks were converted",
                    "it is a binary file: copy it again without conversion");
    return std::string(trimmed(without_byte_order_mark(bytes)));
}

}  // namespace

DraftFile load_draft(const std::string& name_or_path, const FleetAccess& fleet) {
    if (const auto file = find_fleet_channel(name_or_path, fleet))
        return {file->path, channel::RootDraft(channel::write_signed_root(file->root), name_or_path)};
    const fs::path path = file_of(name_or_path, fleet);
    return {path, channel::RootDraft(read_channel_bytes(path), path.string())};
}

ChannelFile load_channel(const std::string& name_or_path, const FleetAccess& fleet) {
    if (auto file = find_fleet_channel(name_or_path, fleet)) return std::move(*file);
    const fs::path path = file_of(name_or_path, fleet);
    return {path, channel::read_signed_root(read_channel_bytes(path), path.string())};
}

ChannelFile load_newest_channel(const std::string& name_or_path, const FleetAccess& fleet, const Warn& warn) {
    ChannelFile file = load_channel(name_or_path, fleet);
    channel::SignedRoot newest = newest_root(file.root, fleet, warn);
    if (newest.root.version == file.root.root.version) return file;
    try {
        keep_earlier_root(file.path, file.root);
        write_file_atomically(file.path, channel::write_signed_root(newest), Overwrite::kYes);
        warn(fmt::format("{}: updated to the trackers' newer root {}", file.path.string(),
                         newest.root.version));
    } catch (const Error& failure) {
        warn(fmt::format("{}: the trackers have the newer root {}", failure.what(), newest.root.version));
    }
    file.root = std::move(newest);
    return file;
}

std::vector<channel::SignedRoot> load_earlier_roots(const fs::path& file) {
    const fs::path path = earlier_path(file);
    std::vector<channel::SignedRoot> roots;
    if (!is_there(path)) return roots;
    const std::string bytes = read_file(path, kMostEarlierBytes);
    channel::BencodeReader in(bytes, path.string());
    in.begin_list();
    while (!in.at_end())
        roots.push_back(channel::read_signed_root(in.string(channel::kMaxChannelFileBytes), path.string()));
    in.end();
    in.finish();
    return roots;
}

void keep_earlier_root(const fs::path& file, const channel::SignedRoot& root) {
    std::vector<channel::SignedRoot> roots = load_earlier_roots(file);
    std::erase_if(roots,
                  [&](const channel::SignedRoot& one) { return one.root.version >= root.root.version; });
    roots.push_back(root);
    if (roots.size() > channel::kMostEarlierRoots) roots.erase(roots.begin());
    std::string bytes;
    BencodeWriter out(bytes);
    out.begin_list();
    for (const channel::SignedRoot& one : roots) out.string(channel::write_signed_root(one));
    out.end();
    write_file_atomically(earlier_path(file), bytes, Overwrite::kYes);
}

}  // namespace shoal::client
