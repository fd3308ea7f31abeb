#include "client/push/origin.hpp"

#include <openssl/rand.h>

#include <algorithm>
#include <bit>
#include <utility>

#include "client/content/source_check.hpp"
#include "client/push/introductions.hpp"
#include "client/push/source_tree.hpp"
#include "client/receive/attributes.hpp"
#include "client/receive/directories.hpp"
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
    setup_ = {options.directory,
              options.create.name,
              random_key(),
              identify_source(options.create.content),
              options.network,
              {},
              options.timeout.count(),
              options.dry_run,
              options.keep_old,
              options.sync,
              replacement_rules(options)};
    for (const InterfaceAddress& own : interfaces_) setup_.origin_addresses.push_back(own.address);
    setup_message_ = shared_bytes(encode_request(setup_));
    profile_ = closed_profile(options.network, setup_.key);
    profile_.origin = true;
    // This machine may be one of the hosts, which needs the port of --port.
    for (Endpoint& endpoint : profile_.listen) endpoint.port = 0;
    if (!options.listen.empty()) profile_.listen = options.listen;
    if (!options.dry_run) swarm_ = open_swarm(profile_);
    hashing_.start([this] { return hash_source(); }, wake_);
}

manifest::CreateProgressFunction Origin::hash_progress() {
    return [this](const manifest::CreateProgress& progress) {
        bytes_hashed_ = progress.bytes_done;
        return !cancelled_;
    };
}

manifest::CreatedManifest Origin::hash(bool with_index) {
    manifest::CreateOptions create = options_.create;
    create.chunk_index = with_index;
    if (!create.piece_size) create.piece_size = piece_size_for(bytes_);
    return manifest::create_manifest(create, hash_progress());
}

Origin::Hashed Origin::hash_source() {
    const std::filesystem::path& source = options_.create.content;
    walk_ = manifest::walk_content(source, manifest::walk_options(options_.create));
    Hashed hashed;
    hashed.warnings = walk_.warnings;
    SourceCheck({}).run(walk_, [&](const std::string& warning) { hashed.warnings.push_back(warning); });
    for (const manifest::WalkedFile& file : walk_.files) bytes_ += file.size;
    hashed.seed = {hash(false).bytes, source};
    hashed.manifest = manifest::parse_manifest(hashed.seed.manifest, options_.create.name);
    // The watch begins before the times are compared with the walk's, so no write is missed between them.
    hashed.seed.watch.emplace(hashed.manifest, source);
    const TreeListing listing = read_attributes(options_, hashed.manifest, walk_);
    if (const auto path = first_path_exposed_by(ACCESSPERMS, listing))
        private_path_ = path_below(options_.create.name, *path);
    hashed.message = shared_bytes(encode_request(Content{hashed.seed.manifest, encode_attributes(listing)}));
    return hashed;
}

SharedBytes Origin::index_source() {
    manifest::CreatedManifest indexed = hash(true);
    if (indexed.info_hash_v1 != job_.facts.info_hash) {
        try {
            manifest::check_unchanged(options_.create, walk_);
        } catch (const Error& named) {
            throw Error(ExitCode::kMismatch, named.what(), {});
        }
        throw source_changed("its content differs");
    }
    return shared_bytes(encode_request(Content{std::move(indexed.bytes)}));
}

Error Origin::source_changed(const std::string& how) const {
    return {ExitCode::kMismatch, options_.create.content.string(), "changed during the push: " + how,
            "push again when nothing writes to it, or leave the file out with --exclude"};
}

void Origin::begin_recheck(std::string change) {
    constexpr int kMaxRechecks = 2;
    if (change.empty()) return;
    if (++rechecks_ > kMaxRechecks) throw source_changed(change);
    change_ = std::move(change);
    swarm_->pause(torrent_);
    rechecking_.emplace().start([this] { return served_->recheck(hash_progress()); }, wake_);
}

const SharedBytes& Origin::indexed_content() {
    if (content_) indexing_.start([this] { return index_source(); }, wake_);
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
    if (auto indexed = indexing_.take()) indexed_content_ = std::move(*indexed);
    if (auto result = rechecking_ ? rechecking_->take() : std::nullopt) {
        if (!result->difference.empty()) throw source_changed(change_ + ", " + result->difference);
        rechecking_.reset();
        resumed_ = true;
        warnings.push_back(change_ + ": the source was rechecked, and its content is the same");
        served_->resume(*swarm_, torrent_, std::move(*result));
    } else if (const auto now = Clock::now(); served_ && !rechecking_ && now >= next_look_) {
        next_look_ = now + std::chrono::seconds(1);
        begin_recheck(served_->poll_change());
    }
    return warnings;
}

void Origin::serve(Hashed hashed) {
    job_.facts = facts_of(hashed.manifest);
    hashed_content_ = hashed.message;
    if (!swarm_) {
        content_ = hashed_content_;
        return;
    }
    served_.emplace(job_, std::move(hashed.seed), hashed.manifest);
    torrent_ = served_->add_to(*swarm_, {});
    // A session opens a third of its connections itself.
    swarm_->limit_peers(torrent_, 3 * Introductions::kOriginNeighbours);
}

void Origin::handle(const Event& event) {
    if (!options_.listen.empty()) require_listeners(event, profile_);
    if (const auto* listening = std::get_if<Listening>(&event)) listening_.push_back(listening->endpoint);
    if (std::holds_alternative<ContentChecked>(event)) content_ = hashed_content_;
    if (const auto* failure = std::get_if<TorrentFailed>(&event); failure && !rechecking_)
        begin_recheck(served_->change_behind(*failure));
}

void Origin::dial(const std::vector<Endpoint>& peers) {
    if (served_ && !rechecking_ && !peers.empty()) swarm_->dial(torrent_, peers);
}

std::vector<Endpoint> Origin::addresses_for(const Ready& host) const {
    AddressHints hints{host.ssh_client, {}, options_.network.peers_from};
    for (const Endpoint& endpoint : host.addresses) hints.remote.push_back(endpoint.address);
    return rank_addresses(listening_, interfaces_, hints);
}

}  // namespace shoal::client::push
