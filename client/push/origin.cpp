#include "client/push/origin.hpp"

#include <openssl/rand.h>

#include <algorithm>
#include <bit>
#include <utility>

#include "client/content/source_check.hpp"
#include "client/push/introductions.hpp"
#include "client/seeding/seeding.hpp"

namespace shoal::client::push {
namespace {

std::string random_key() {
    constexpr int kBytes = 32;
    std::string key(kBytes, '\0');
    if (RAND_bytes(reinterpret_cast<unsigned char*>(key.data()), kBytes) != 1)
        throw Error(ExitCode::kFailed, "the key of this push", "OpenSSL has no random numbers");
    return key;
}

}  // namespace

std::uint64_t piece_size_for(std::uint64_t bytes) {
    constexpr std::uint64_t kPieces = 512;
    return std::clamp<std::uint64_t>(std::bit_floor(bytes / kPieces), 128u << 10, 5u << 20);
}

Origin::Origin(const PushOptions& options, Job& job, const WakeEvent& wake)
    : options_(options), job_(job), wake_(wake) {
    Setup setup{options.directory,
                options.create.name,
                random_key(),
                identify_source(options.create.content),
                options.network,
                {},
                options.timeout.count(),
                options.dry_run,
                options.keep_old,
                options.sync};
    for (const InterfaceAddress& own : interfaces_) setup.origin_addresses.push_back(own.address);
    setup_ = shared_bytes(encode_request(setup));
    profile_ = closed_profile(options.network, setup.key);
    profile_.origin = true;
    // This machine may be one of the hosts, which needs the port of --port.
    for (Endpoint& endpoint : profile_.listen) endpoint.port = 0;
    if (!options.listen.empty()) profile_.listen = options.listen;
    if (!options.dry_run) swarm_ = open_swarm(profile_);
    hashing_.start([this] { return hash(false); }, wake_);
}

Origin::Hashed Origin::hash(bool with_index) {
    manifest::CreateOptions create = options_.create;
    create.chunk_index = with_index;
    Hashed hashed;
    if (!with_index) {
        const manifest::Walk walk = manifest::walk_content(create.content, manifest::walk_options(create));
        hashed.warnings = walk.warnings;
        SourceCheck({}).run(walk, [&](const std::string& warning) { hashed.warnings.push_back(warning); });
        std::uint64_t bytes = 0;
        for (const manifest::WalkedFile& file : walk.files) bytes += file.size;
        bytes_ = bytes;
    }
    if (!create.piece_size) create.piece_size = piece_size_for(bytes_);
    hashed.manifest = manifest::create_manifest(create, [this](const manifest::CreateProgress& progress) {
                          bytes_hashed_ = progress.bytes_done;
                          return !cancelled_;
                      }).bytes;
    hashed.message = shared_bytes(encode_request(Content{hashed.manifest}));
    return hashed;
}

const SharedBytes& Origin::indexed_content() {
    indexing_.start([this] { return hash(true); }, wake_);
    return indexed_content_;
}

std::vector<std::string> Origin::step(std::chrono::milliseconds timeout, int wake_fd) {
    if (swarm_)
        for (const Event& event : swarm_->wait(timeout, wake_fd)) handle(event);
    else
        wake_.wait_for(timeout, wake_fd);
    wake_.take();
    std::vector<std::string> warnings;
    if (auto hashed = hashing_.take()) {
        warnings = hashed->warnings;
        serve(std::move(*hashed));
    }
    if (const auto indexed = indexing_.take()) {
        if (manifest::parse_manifest(indexed->manifest, job_.facts.name).info_hash() != job_.facts.info_hash)
            throw Error(ExitCode::kMismatch, options_.create.content.string(), "changed during the push",
                        "push again when nothing writes to it");
        indexed_content_ = indexed->message;
    }
    if (const auto now = Clock::now(); served_ && now >= next_look_) {
        next_look_ = now + std::chrono::seconds(1);
        served_->look(*swarm_, torrent_);
    }
    return warnings;
}

void Origin::serve(Hashed hashed) {
    const manifest::Manifest manifest = manifest::parse_manifest(hashed.manifest, options_.create.name);
    job_.facts = facts_of(manifest);
    hashed_content_ = hashed.message;
    if (!swarm_) {
        content_ = hashed_content_;
        return;
    }
    served_.emplace(job_, Seed{std::move(hashed.manifest), options_.create.content}, manifest);
    torrent_ = served_->add_to(*swarm_, {});
    // A session opens a third of its connections itself.
    swarm_->limit_peers(torrent_, 3 * Introductions::kOriginNeighbours);
}

void Origin::handle(const Event& event) {
    if (!options_.listen.empty()) require_listeners(event, profile_);
    if (const auto* listening = std::get_if<Listening>(&event)) listening_.push_back(listening->endpoint);
    if (std::holds_alternative<ContentChecked>(event)) content_ = hashed_content_;
    if (const auto* failure = std::get_if<TorrentFailed>(&event)) served_->failed(*swarm_, *failure);
}

void Origin::dial(const std::vector<Endpoint>& peers) {
    if (served_ && !peers.empty()) swarm_->dial(torrent_, peers);
}

std::vector<Endpoint> Origin::addresses_for(const Ready& host) const {
    AddressHints hints{host.ssh_client, {}, options_.network.peers_from};
    for (const Endpoint& endpoint : host.addresses) hints.remote.push_back(endpoint.address);
    return rank_addresses(listening_, interfaces_, hints);
}

}  // namespace shoal::client::push
