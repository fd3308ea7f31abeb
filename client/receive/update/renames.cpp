#include "client/receive/update/renames.hpp"

#include <cerrno>
#include <cstdio>

#include "client/content/existing_content.hpp"
#include "client/receive/update/directories.hpp"
#include "common/posix/rename.hpp"

namespace shoal::client {
namespace {

namespace fs = std::filesystem;

int rename_once(Renames::Kind kind, const fs::path& from, const fs::path& to) {
    using enum Renames::Kind;
    if (kind == kExchange) return exchange_names(from, to);
    if (kind != kToFreeName && ::rename(from.c_str(), to.c_str()) == 0) return 0;
    return kind == kSameInode ? errno : move_to_free_name(from, to);
}

int rename_even_if_read_only(Renames::Kind kind, const fs::path& from, const fs::path& to) {
    const int reason = rename_once(kind, from, to);
    if (reason != EACCES) return reason;
    const WritableDirectory from_parent(from.parent_path());
    const WritableDirectory to_parent(to.parent_path());
    const WritableDirectory from_itself(from);
    const WritableDirectory to_itself(to);
    return rename_once(kind, from, to);
}

}  // namespace

int Renames::run(Kind kind, const fs::path& from, const fs::path& to) {
    const int reason = rename_even_if_read_only(kind, from, to);
    if (reason == 0) undo_.push_back({kind == Kind::kExchange ? kind : Kind::kToFreeName, to, from});
    return reason;
}

int Renames::replace(const fs::path& incoming, const fs::path& live, const fs::path& old, Kind to_old) {
    if (is_there(live)) {
        int reason = run(Kind::kExchange, incoming, live);
        if (reason == 0) return run(to_old, incoming, old);
        if (reason == ENOTSUP) reason = run(to_old, live, old);
        if (reason != 0) return reason;
    }
    return run(Kind::kToFreeName, incoming, live);
}

bool Renames::undo() {
    while (!undo_.empty() &&
           rename_even_if_read_only(undo_.back().kind, undo_.back().from, undo_.back().to) == 0)
        undo_.pop_back();
    return undo_.empty();
}

}  // namespace shoal::client
