#pragma once

#include "client/push/protocol/network_settings.hpp"
#include "client/push/protocol/source_identity.hpp"
#include "client/receive/replacement/replacement_rules.hpp"
#include "hashing/chunks/sample.hpp"

/// The messages of a push that describe its content and its destination; see protocol.hpp.
namespace shoal::client::push {

struct Setup {
    std::string directory;  ///< any bytes; "~" and relative paths are resolved on the host
    std::string name;
    std::string key;  ///< see Membership
    SourceIdentity source;
    NetworkSettings network;
    std::vector<IpAddress> origin_addresses;
    std::int64_t timeout_ms = 0;  ///< the agent exits after so long without a message
    bool dry_run = false;
    bool keep_old = false;
    bool sync = false;
    ReplacementRules rules{};
    std::uint64_t hosts = 0;  ///< in this push
};

struct Content {
    std::string manifest;
    std::string attributes{};    ///< see encode_attributes()
    bool draft = false;          ///< the manifest is a draft, which names the swarm, and Hashes follows
    std::string known_hashes{};  ///< see Seed
};

/// The piece hashes that a draft lacks.
struct Hashes {
    std::string pieces;
};

/// The host cannot begin with a draft, because it has files to compare.
struct NeedsHashes {};

/// The host has an older version, and asks for the Content again, with a chunk index.
struct NeedsIndex {};

/// The host has an older version, and wants to estimate whether that has the data of these pieces.
struct NeedsSample {
    std::vector<std::uint32_t> edges;  ///< the first piece of each run, and the one after its last
};

/// Returns the request for the pieces that are not `held`.
inline NeedsSample sample_of_missing(const std::vector<bool>& held) {
    NeedsSample request;
    for (std::uint32_t piece = 0; piece <= held.size(); ++piece) {
        const bool wanted = piece < held.size() && !held[piece];
        if (wanted == (request.edges.size() % 2 == 0)) request.edges.push_back(piece);
    }
    return request;
}

/// The answer to NeedsSample.
using Sample = chunks::Sample;

/// A piece did not match its hash. The origin checks whether its source still does.
struct Rejected {
    std::uint32_t piece = 0;
};

/// The answer to a Probe.
struct ProbeResult {
    bool found = false;
};

/// What happened to DIR/NAME, or in a dry run what would happen.
enum class Outcome { kCreated, kReplaced, kUnchanged, kSource, kNotInstalled };

struct Done {
    Outcome outcome = Outcome::kCreated;
    std::string path;
    std::uint64_t downloaded = 0;
    std::string difference;  ///< in a dry run: why it would be replaced
    TreeChanges changes{};
    std::string link_target{};           ///< if `path` is a symbolic link
    bool filled = false;                 ///< `path` is DIR, of which only entries were replaced
    std::uint64_t from_other_zones = 0;  ///< of the downloaded bytes
};

template <typename Field>
void for_each_field(FileIdentity& m, const Field& field) {
    field("device", m.device);
    field("inode", m.inode);
    field("modified_ns", m.modified_ns);
    field("local", m.local);
}

template <typename Field>
void for_each_field(SourceIdentity& m, const Field& field) {
    field("boot", m.boot);
    field("root", m.root);
    field("ancestors", m.ancestors);
}

template <typename Field>
void for_each_field(Probe& m, const Field& field) {
    field("level", m.level);
    field("name", m.name);
}

template <typename Field>
void for_each_field(ProbeResult& m, const Field& field) {
    field("found", m.found);
}

template <typename Field>
void for_each_field(Rejected& m, const Field& field) {
    field("piece", m.piece);
}

template <typename Field>
void for_each_field(ReplacementRules& m, const Field& field) {
    field("include", m.selection.filter.include);
    field("exclude", m.selection.filter.exclude);
    field("hidden", m.selection.filter.hidden);
    field("only", m.selection.only);
    field("links", m.selection.links);
    field("whole_tree", m.selection.whole_tree);
    field("extra", m.extra);
    field("chosen_modes", m.chosen_modes);
    field("fill", m.fill);
    field("named_files", m.named_files);
    field("checksum", m.checksum);
    field("source", m.source);
}

template <typename Field>
void for_each_field(TreeChanges& m, const Field& field) {
    field("moved", m.moved);
    field("moved_to", m.moved_to);
    field("deleted", m.deleted);
    field("attributes", m.attributes);
}

template <typename Field>
void for_each_field(Setup& m, const Field& field) {
    field("directory", Binary{m.directory});
    field("name", m.name);
    field("key", Binary{m.key});
    field("source", m.source);
    field("network", m.network);
    field("origin_addresses", m.origin_addresses);
    field("timeout_ms", m.timeout_ms);
    field("dry_run", m.dry_run);
    field("keep_old", m.keep_old);
    field("sync", m.sync);
    field("rules", m.rules);
    field("hosts", m.hosts);
}

template <typename Field>
void for_each_field(Content& m, const Field& field) {
    field("manifest", Binary{m.manifest});
    field("attributes", Binary{m.attributes});
    field("draft", m.draft);
    field("known_hashes", Binary{m.known_hashes});
}

template <typename Field>
void for_each_field(NeedsSample& m, const Field& field) {
    field("edges", m.edges);
}

template <typename Field>
void for_each_field(Sample& m, const Field& field) {
    field("window_bytes", m.window_bytes);
    field("windows", m.windows);
}

template <typename Field>
void for_each_field(Hashes& m, const Field& field) {
    field("pieces", Binary{m.pieces});
}

template <typename Field>
void for_each_field(Done& m, const Field& field) {
    field("outcome", m.outcome);
    field("path", m.path);
    field("downloaded", m.downloaded);
    field("difference", m.difference);
    field("changes", m.changes);
    field("link_target", m.link_target);
    field("filled", m.filled);
    field("from_other_zones", m.from_other_zones);
}

}  // namespace shoal::client::push
