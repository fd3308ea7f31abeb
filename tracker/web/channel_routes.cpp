#include "tracker/web/channel_routes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "channel/ed25519.hpp"
#include "common/base/error.hpp"
#include "common/base/version.hpp"
#include "common/text/base64.hpp"
#include "common/text/dump_json.hpp"
#include "common/text/hex.hpp"
#include "common/text/printable.hpp"
#include "common/text/text.hpp"
#include "tracker/web/channel_history.hpp"
#include "tracker/web/channel_status.hpp"
#include "tracker/web/credentials.hpp"
#include "tracker/web/host_report.hpp"
#include "tracker/web/host_routes.hpp"
#include "tracker/web/json_answer.hpp"

namespace shoal::tracker {
namespace {

constexpr std::string_view kChannels = "/api/v1/channels";
constexpr std::string_view kRelease = "release=";
constexpr std::string_view kRootVersion = "part=root&version=";
constexpr std::string_view kRecovered = ", recovered from a follower";
// The same for both causes, so that names cannot be guessed.
constexpr std::string_view kNotShown =
    "there is no such channel, or the request is not from its channel file";
constexpr std::string_view kNotWritten =
    "the change is in effect, but the database cannot be written, so a restart would undo it; check /healthz "
    "and the log, then repeat the request";

int status_of(ChannelAnswer::Outcome outcome) {
    using Outcome = ChannelAnswer::Outcome;
    switch (outcome) {
        case Outcome::kTaken:
            return 201;
        case Outcome::kKnown:
            return 200;
        case Outcome::kUnknown:
            return 404;
        case Outcome::kBehind:
            return 409;
        case Outcome::kRefused:
            return 403;
        case Outcome::kMalformed:
            return 400;
    }
    return 500;
}

bool is_there(const ChannelAnswer& answer) {
    return answer.outcome == ChannelAnswer::Outcome::kTaken ||
           answer.outcome == ChannelAnswer::Outcome::kKnown;
}

void signed_bytes(http::Response& response, http::Response::Shared bytes) {
    response.content_type = "application/octet-stream";
    response.headers.emplace_back("Cache-Control", "no-store");
    response.shared = std::move(bytes);
}

void signed_bytes(http::Response& response, const std::shared_ptr<const std::string>& bytes) {
    signed_bytes(response, http::Response::Shared{bytes, *bytes});
}

/// @param query  names a part of the publication; empty: all of it
void answer_publication(const ChannelView& view, std::string_view query, http::Response& response) {
    if (query == "part=head") return signed_bytes(response, view.head);
    if (query == "part=release") return signed_bytes(response, view.release_bytes);
    if (query == "part=manifest")
        return signed_bytes(
            response, http::Response::Shared{view.package, channel::manifest_in_package(*view.package)});
    if (query == "part=signature") {
        signed_bytes(response, view.signature);
        response.content_type = "text/plain";
        return;
    }
    response.body = view.publication_start();
    signed_bytes(response, http::Response::Shared{view.package, view.publication_rest()});
}

channel::SignedRelease release_of_package(const ChannelView& view, std::string_view package) {
    const channel::Root root = channel::read_signed_root(*view.root, "the root").root;
    return channel::read_package(package, root, kMaxReleaseManifestBytes, "the release").release;
}

void confirm(const ChannelAnswer& answer, bool persisted, http::Response& response) {
    if (!persisted) return answer_error(response, 503, kNotWritten);
    response.status = status_of(answer.outcome);
    answer_json(response, "{}");
}

}  // namespace

ChannelRoutes::ChannelRoutes(Channels& channels, Calls calls)
    : channels_(channels), calls_(std::move(calls)), recovery_(calls_.now()) {}

bool ChannelRoutes::owns(std::string_view path) {
    return path == kHostsPath || path == kChannels ||
           (path.starts_with(kChannels) && path[kChannels.size()] == '/');
}

bool ChannelRoutes::checks_access_keys(const http::Request& request) {
    return has_access_keys(request) && owns(request.path) && request.path != kChannels &&
           (request.path != kHostsPath || request.method == "POST");
}

bool ChannelRoutes::has_key_to_release(const http::Request& request, const InfoHash& release) const {
    if (!has_access_keys(request)) return false;
    const auto is_it = [&](const KeptRelease& kept) {
        return std::ranges::count(kept.info_hashes, release) > 0;
    };
    return std::ranges::any_of(channels_.table.all(), [&](const ChannelView& view) {
        return std::ranges::any_of(view.releases, is_it) && has_access_key(request, view);
    });
}

bool ChannelRoutes::may_use(const http::Request& request, std::string_view name, Role needed) const {
    const auto view = has_access_keys(request) ? channels_.table.find(name) : std::nullopt;
    return (view && has_access_key(request, *view)) || calls_.is_trusted(request, needed);
}

void ChannelRoutes::handle(const http::Request& request, http::Response& response) {
    response.headers.emplace_back(kVersionField, version());
    // An old host's reports are taken, so that the operator sees it, and `fleet join` finds it.
    const bool is_report = !reads(request) && request.query == (request.path == kHostsPath ? "" : "host");
    if (const std::string advice = upgrade_advice(request); !advice.empty() && !is_report) {
        response.reason = "This shoal is too old: upgrade it with 'shoal fleet join' or its package";
        return answer_error(response, 426, "this machine " + advice);
    }
    const std::string upload(request.header(channel::kUploadHeader));
    if (upload.empty() || request.method != "PUT") return route(request, response);
    if (!calls_.allows(request, Role::kPublish, response)) return;
    const std::string body = uploads_.take(upload);
    if (body.empty()) return answer_error(response, 400, "parts of the body are missing: send it again");
    http::Request whole = request;
    whole.body = body;
    route(whole, response);
}

void ChannelRoutes::take_part(const http::Request& request, http::Response& response) {
    if (!calls_.allows(request, Role::kPublish, response)) return;
    const std::string upload(request.header(channel::kUploadHeader));
    if (request.query == "first-part") uploads_.take(upload);  // of an interrupted attempt
    if (!uploads_.append(upload, request.body, calls_.body_limit(request), calls_.now()))
        return answer_error(response, 413, "the parts are larger than a body may be");
    answer_json(response, "{}");
}

void ChannelRoutes::route(const http::Request& request, http::Response& response) {
    if (request.path == kHostsPath) return hosts(request, response);
    if (request.path == kChannels) {
        if (reads(request)) return list(request, response);
        if (request.method == "POST") return put_root(request, response);
        return answer_method_not_allowed(response, "GET, HEAD, POST");
    }
    const std::string_view name = request.path.substr(kChannels.size() + 1);
    if (request.method == "PUT" && request.query == "host") return take_report(request, name, response);
    // A root yields the access key, with which a reader could report.
    const bool only_reads = reads(request) && !request.query.starts_with("part=root");
    if (!may_use(request, name, only_reads ? Role::kRead : Role::kReport))
        return answer_error(response, 404, kNotShown);
    if (reads(request)) return read(request, name, response);
    if (request.method == "PUT" && request.query == "release") return take_release(request, name, response);
    if (request.method == "PUT") return publish(request, name, response);
    if (request.method == "POST" && (request.query == "first-part" || request.query == "next-part"))
        return take_part(request, response);
    if (request.method == "POST" && request.query == "watcher")
        return take_heartbeat(request, name, response);
    if (request.method == "POST" && request.query == "recover")
        return recover_release(request, name, response);
    if (request.method == "POST" && request.query == "change") return take_change(request, name, response);
    if (request.method == "POST" && request.query == "rollout")
        return conclude_rollout(request, name, response);
    if (request.method == "POST" && request.query == "forget") return forget_host(request, name, response);
    if (request.method == "DELETE") return remove(request, name, response);
    answer_method_not_allowed(response, "GET, HEAD, PUT, DELETE");
}

void ChannelRoutes::list(const http::Request& request, http::Response& response) const {
    if (!calls_.allows(request, Role::kRead, response)) return;
    const std::int64_t now = calls_.now();
    nlohmann::ordered_json out{{"now", now}, {"channels", nlohmann::json::array()}};
    for (const ChannelView& view : channels_.table.all()) {
        const AssessedChannel assessed = assess_channel(channels_, view, now);
        nlohmann::ordered_json one = channel_status(view, assessed, now);
        std::vector<const ListedHost*> hosts = assessed.needing_attention();
        one["attention"] = {{"total", hosts.size()}, {"hosts", nlohmann::json::array()}};
        constexpr std::size_t kNamed = 10;
        hosts.resize(std::min(hosts.size(), kNamed));
        for (const ListedHost* const host : hosts) one["attention"]["hosts"].push_back(host_json(*host));
        out["channels"].push_back(std::move(one));
    }
    answer_json(response, dump_json(out));
}

void ChannelRoutes::put_root(const http::Request& request, http::Response& response) {
    if (!calls_.allows(request, Role::kOperate, response)) return;
    const ChannelAnswer answer = channels_.table.put_root(request.body);
    if (!is_there(answer)) return answer_error(response, status_of(answer.outcome), answer.why);
    if (answer.outcome == ChannelAnswer::Outcome::kTaken) {
        const channel::Root root = channel::read_signed_root(request.body, "the body").root;
        note(request, root.name, fmt::format("root {}", root.version));
        tell(root.name);  // a key may have been stolen
    }
    confirm(answer, calls_.persist(), response);
}

void ChannelRoutes::read(const http::Request& request, std::string_view name, http::Response& response) {
    const std::string_view query = request.query;
    const bool of_release = query.empty() || query == "part=head" || query == "part=manifest" ||
                            query == "part=release" || query == "part=signature";
    const bool one_release = query.starts_with(kRelease);
    const bool one_root = query.starts_with(kRootVersion);
    if (!of_release && !one_release && !one_root && query != "part=root" && query != "events" &&
        query != "events=once" && query != "status" && query != "hosts" && query != "log") {
        return answer_error(
            response, 400,
            "the query is one of 'part=head', 'part=manifest', 'part=release', 'part=signature', "
            "'part=root', 'part=root&version=NUMBER', "
            "'release=DIGEST', 'status', 'hosts', 'log', 'events' and 'events=once', or none");
    }
    // What followers need is signed, and names no host: that needs no role.
    const bool of_hosts = query == "status" || query == "hosts" || query == "log";
    if (of_hosts && !calls_.allows(request, Role::kRead, response)) return;
    const auto view = channels_.table.find(name);
    if (!view) return answer_error(response, 404, "there is no such channel");
    if (query == "part=root") return signed_bytes(response, view->root);
    if (one_root) return read_root(*view, query.substr(kRootVersion.size()), response);
    if (query.starts_with("events")) return streams_.listen(*view, query == "events", calls_.now(), response);
    if (query == "status") {
        const std::int64_t now = calls_.now();
        nlohmann::ordered_json out = channel_status(*view, assess_channel(channels_, *view, now), now);
        out["max_body_bytes"] = calls_.body_limit(request);
        out["awaits_reports"] = recovery_.awaits_reports(name, channels_.followers.of(name), now);
        return answer_json(response, dump_json(out));
    }
    if (query == "hosts") {
        channels_.rollouts.observe(*view);  // so that the record has what a job decides on
        const std::int64_t now = calls_.now();
        nlohmann::ordered_json out{{"now", now}, {"hosts", nlohmann::json::array()}};
        for (const ListedHost& host : assess_channel(channels_, *view, now).hosts)
            out["hosts"].push_back(host_json(host));
        return answer_json(response, dump_json(out));
    }
    if (query == "log")
        return answer_json(response, dump_json(history_json(channels_, view->name, calls_.now())));
    if (one_release) return read_release(request, *view, response);
    if (!view->package) return answer_error(response, 404, "this channel has no release yet");
    answer_publication(*view, query, response);
}

void ChannelRoutes::read_root(const ChannelView& view, std::string_view version, http::Response& response) {
    const auto number = parse_number<std::int64_t>(version);
    if (!number) return answer_error(response, 400, "the root's version is not a number");
    if (const auto root = view.root_of(*number)) return signed_bytes(response, root);
    answer_error(response, 404, "the tracker does not have this root");
}

void ChannelRoutes::read_release(const http::Request& request, const ChannelView& view,
                                 http::Response& response) {
    const auto release = std::ranges::find_if(view.releases, [&](const KeptRelease& kept) {
        return hex(channel::view(kept.name.digest)) == request.query.substr(kRelease.size());
    });
    if (release == view.releases.end())
        return answer_error(response, 404, "the tracker does not have this release");
    const std::string_view form = request.header(channel::kPackageHeader);
    if (form != channel::kWholePackage && form != channel::kPackageWithoutIndex)
        return signed_bytes(response, release->package);
    const auto count_hosts = [&] {
        std::size_t hosts = 0;
        channels_.followers.visit(view.name, [&](const FollowerReport&) { ++hosts; });
        return hosts;
    };
    const bool stalled = !request.header(channel::kStalledHeader).empty();
    const PackageHandout::Answer answer =
        handout_.answer(*release, {form == channel::kWholePackage, stalled}, calls_.now(), count_hosts);
    for (const channel::PackageTorrent& torrent : answer.swarms) {
        // It is registered like a release that no channel keeps, and so lasts only while it has peers.
        channel::Release swarm;
        swarm.channel = view.name + " manifest";
        swarm.number = release->name.number;
        swarm.info_hash_v1 = torrent.info_hash();
        swarm.size = static_cast<std::int64_t>(torrent.size);
        calls_.published(swarm);
    }
    if (answer.torrent) {
        response.status = channel::kPackageTorrentStatus;
        return signed_bytes(response, shared_bytes(answer.torrent->info()));
    }
    if (!answer.swarms.empty()) response.headers.emplace_back(channel::kPackageHeader, channel::kSeedPackage);
    signed_bytes(response, answer.package);
}

void ChannelRoutes::publish(const http::Request& request, std::string_view name, http::Response& response) {
    if (!calls_.allows(request, Role::kPublish, response)) return;
    if (const auto before = channels_.table.find(name)) channels_.rollouts.observe(*before);
    const ChannelAnswer answer = request.query == "head"
                                     ? channels_.table.point(name, request.body, calls_.now())
                                     : channels_.table.publish(name, request.body, calls_.now());
    if (!is_there(answer)) return answer_error(response, status_of(answer.outcome), answer.why);
    if (const auto change = decode_base64(request.header(channel::kChangeHeader)))
        channels_.table.record_change(name, *change);
    published(request, name, answer);
    confirm(answer, calls_.persist(), response);
}

void ChannelRoutes::published(const http::Request& request, std::string_view name,
                              const ChannelAnswer& answer, std::string_view remark) {
    const auto view = channels_.table.find(name);
    if (!view || !view->package) return;
    if (answer.outcome == ChannelAnswer::Outcome::kTaken)
        note(request, name, describe_head(*view).append(remark));
    channels_.rollouts.follow(*view);
    calls_.published(view->release);
    streams_.send(*view, calls_.now());
}

void ChannelRoutes::take_change(const http::Request& request, std::string_view name,
                                http::Response& response) {
    if (!calls_.allows(request, Role::kPublish, response)) return;
    const ChannelAnswer answer = channels_.table.record_change(name, request.body);
    if (!is_there(answer)) return answer_error(response, status_of(answer.outcome), answer.why);
    const auto view = channels_.table.find(name);
    if (answer.outcome == ChannelAnswer::Outcome::kTaken && view && view->change)
        note(request, name, describe_change(*view));
    if (view) channels_.rollouts.observe(*view);
    confirm(answer, calls_.persist(), response);
}

void ChannelRoutes::conclude_rollout(const http::Request& request, std::string_view name,
                                     http::Response& response) try {
    if (!calls_.allows(request, Role::kPublish, response)) return;
    const auto job = channel::read_rollout_job(channel::parse_report(request.body));
    const auto record = channels_.rollouts.conclude(std::string(name), job.release, job.origin_bytes);
    if (!record) return answer_error(response, 404, "the last rollout is not of this release");
    if (!calls_.persist()) return answer_error(response, 503, kNotWritten);
    answer_json(response, dump_json(channel::rollout_json(*record)));
} catch (const Error& failure) {
    answer_error(response, 400, failure.what());
}

void ChannelRoutes::take_release(const http::Request& request, std::string_view name,
                                 http::Response& response) {
    if (!calls_.allows(request, Role::kPublish, response)) return;
    const ChannelAnswer answer = channels_.table.offer(name, request.body);
    if (!is_there(answer)) return answer_error(response, status_of(answer.outcome), answer.why);
    const auto view = channels_.table.find(name);
    if (!view) return answer_error(response, 404, "there is no such channel");  // removed meanwhile
    const channel::SignedRelease release = release_of_package(*view, request.body);
    if (answer.outcome == ChannelAnswer::Outcome::kTaken)
        note(request, name,
             fmt::format("release {} waits for a head, by key {}", release.release.number,
                         channel::key_name(release.signature.id)));
    calls_.published(release.release);
    confirm(answer, calls_.persist(), response);
}

void ChannelRoutes::note(const http::Request& request, std::string_view channel, std::string what) {
    channels_.log.add(
        {std::string(channel), calls_.now(), request.remote.address.to_string(), std::move(what)});
}

void ChannelRoutes::take_report(const http::Request& request, std::string_view name,
                                http::Response& response) {
    const std::int64_t now = calls_.now();
    const auto view = channels_.table.find(name);
    if (view && !may_use(request, name, Role::kReport)) return answer_error(response, 404, kNotShown);
    if (!view) answer_error(response, 404, kNotShown);
    try {
        auto [host, head, continues] = receive_follower(name, request.body, now);
        // After a restart, the earlier daemon does not report again. A clone does.
        if (continues && channels_.followers.has_other_instance(host))
            return answer_json(response, R"({"duplicate":true})");
        const bool has_head = host.sequence > 0;
        if (!view) return has_head ? recovery_.report_refused(name, now) : void();
        // A host that has only just got its head does not send it yet, but will with its next report.
        const bool is_ahead = host.sequence > view->sequence;
        if (!head.empty() && (is_ahead || (!view->package && host.sequence == view->sequence))) {
            const ChannelAnswer answer = channels_.table.recover(name, head);
            if (answer.outcome == ChannelAnswer::Outcome::kTaken)
                published(request, name, answer, kRecovered);
        }
        if (has_head) recovery_.report_taken(name, is_ahead && host.sequence > view->used.sequence, now);
        if (calls_.lacks_newest_secret(request)) note_missing_secret(host);
        constexpr std::size_t kMaxPlace = 64;
        if (!host.place.empty())
            host.place = request.remote.address.to_string() + " " + host.place.substr(0, kMaxPlace);
        if (const std::string advice = upgrade_advice(request);
            !advice.empty() && host.state != channel::kLeftState) {
            host.state = "waiting";
            host.why = advice;
        }
        if (host.state == channel::kLeftState)
            channels_.followers.forget(host.channel, host.host, host.seen_at);
        else if (!channels_.followers.report(std::move(host)))
            return answer_error(response, 503, "the tracker has reached its maximum number of hosts");
        answer_json(response, head.empty() ? "{}" : request_for_release(name, now));
    } catch (const Error& failure) {
        if (view) answer_error(response, 400, failure.what());
    }
}

std::string ChannelRoutes::request_for_release(std::string_view name, std::int64_t now) {
    const auto view = channels_.table.find(name);
    const auto missing = view ? view->missing_release() : std::nullopt;
    if (!missing || !recovery_.may_ask_for_release(name, now)) return "{}";
    return dump_json(nlohmann::json{{"send_release", hex(channel::view(*missing))}});
}

bool ChannelRoutes::accepts_recovery(const http::Request& request) const {
    return request.query == "recover" && request.path.size() > kChannels.size() &&
           recovery_.has_asked_for_release(request.path.substr(kChannels.size() + 1), calls_.now());
}

void ChannelRoutes::recover_release(const http::Request& request, std::string_view name,
                                    http::Response& response) {
    const auto before = channels_.table.find(name);
    // A follower that lacks the release, or its chunk index, sends nothing.
    if (before && request.body.empty()) recovery_.end_request(name, calls_.now());
    const ChannelAnswer answer = channels_.table.complete(name, request.body, calls_.now());
    if (!before || !is_there(answer)) return answer_error(response, status_of(answer.outcome), answer.why);
    recovery_.end_request(name, calls_.now());
    if (before->package)
        calls_.published(release_of_package(*before, request.body).release);
    else
        published(request, name, answer, kRecovered);
    confirm(answer, calls_.persist(), response);
}

void ChannelRoutes::take_heartbeat(const http::Request& request, std::string_view name,
                                   http::Response& response) {
    if (!calls_.allows(request, Role::kPublish, response)) return;
    if (!channels_.table.find(name)) return answer_error(response, 404, "there is no such channel");
    try {
        WatcherReport report = receive_watcher(name, request.body, calls_.now());
        if (const auto other = channels_.watchers.find(report.channel);
            other && !other->stopped && other->state(report.seen_at) != "silent" && !other->source.empty() &&
            other->source != report.source)
            return answer_error(
                response, 409,
                "'publish --watch' on " + other->name + " already publishes another directory here");
        channels_.watchers.report(std::move(report));
    } catch (const Error& failure) {
        return answer_error(response, 400, failure.what());
    }
    answer_json(response, "{}");
}

void ChannelRoutes::forget_host(const http::Request& request, std::string_view name,
                                http::Response& response) {
    if (!calls_.allows(request, Role::kOperate, response)) return;
    const auto view = channels_.table.find(name);
    if (!view) return answer_error(response, 404, "there is no such channel");
    constexpr std::size_t kShownCharacters = 100;
    const std::string shown = printable(request.body, kShownCharacters);
    std::vector<ListedHost> hosts = assess_channel(channels_, *view, calls_.now()).hosts;
    const bool is_id = std::any_of(hosts.begin(), hosts.end(),
                                   [&](const ListedHost& host) { return host.report.host == request.body; });
    std::erase_if(hosts, [&](const ListedHost& host) {
        return (is_id ? host.report.host : host.report.name) != request.body;
    });
    if (hosts.empty())
        return answer_error(response, 404, fmt::format("no host has the name or id '{}'", shown));
    if (hosts.size() > 1)
        return answer_error(response, 409, fmt::format("{} hosts have the name '{}'", hosts.size(), shown));
    const FollowerReport& host = hosts.front().report;
    channels_.followers.forget(host.channel, host.host, calls_.now());
    channels_.hosts.forget({}, host.host, calls_.now());
    note(request, name, fmt::format("host {} removed", printable(host.name, kShownCharacters)));
    if (!calls_.persist()) return answer_error(response, 503, kNotWritten);
    answer_json(response, dump_json(host_json(hosts.front())));
}

void ChannelRoutes::remove(const http::Request& request, std::string_view name, http::Response& response) {
    if (!calls_.allows(request, Role::kOperate, response)) return;
    if (!channels_.remove(std::string(name))) return answer_error(response, 404, "there is no such channel");
    tell(name);
    if (!calls_.persist())
        return answer_error(response, 503,
                            "the channel is removed, but the database cannot be written, so a restart would "
                            "restore it; check /healthz and the log");
    answer_json(response, "{}");
}

void ChannelRoutes::hosts(const http::Request& request, http::Response& response) {
    const std::int64_t now = calls_.now();
    if (reads(request)) {
        if (calls_.allows(request, Role::kRead, response))
            answer_hosts(assess_fleet(channels_, now), request.query, now, response);
    } else if (request.method != "POST") {
        answer_method_not_allowed(response, "GET, HEAD, POST");
    } else if (request.query == "events") {
        const auto is_shown = [&](std::string_view name) { return may_use(request, name, Role::kRead); };
        streams_.listen_to_all(request.body, is_shown, calls_.is_trusted(request, Role::kReport), now,
                               response);
    } else {
        take_host_reports(request, calls_.is_trusted(request, Role::kReport), channels_, now,
                          std::bind_front(&ChannelRoutes::take_report, this), response);
    }
}

void ChannelRoutes::tell(std::string_view name) {
    const auto view = channels_.table.find(name);
    view ? streams_.send(*view, calls_.now()) : streams_.close(name);
}

void ChannelRoutes::remind() {
    channels_.rollouts.observe_all();
    handout_.expire(calls_.now());
    uploads_.expire(calls_.now());
    constexpr unsigned kEvery = 15;
    if (++seconds_ < kEvery) return;
    seconds_ = 0;
    streams_.repeat(calls_.now());
}

}  // namespace shoal::tracker
