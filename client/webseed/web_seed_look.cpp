#include "client/webseed/web_seed_look.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <map>
#include <string_view>

#include "client/webseed/address_guard.hpp"
#include "client/webseed/web_seed_files.hpp"
#include "common/base/digest.hpp"
#include "common/fetch/http_request.hpp"
#include "common/net/ip_address.hpp"
#include "common/text/text.hpp"
#include "common/text/units.hpp"
#include "hashing/merkle.hpp"

namespace shoal::webseed {
namespace {

using State = Finding::State;

struct Answer {
    fetch::HttpHead head;
    std::string body;
    std::optional<Finding> failure;  ///< why no answer came
};

/// Of the whole file, as far as the answer tells.
std::optional<std::uint64_t> size_told(const Answer& answer) {
    const fetch::HttpHead& head = answer.head;
    if (head.status != 206 && head.status != 416) return head.length;
    const auto slash = head.content_range.find('/');
    if (slash == std::string::npos) return std::nullopt;
    return parse_number<std::uint64_t>(head.content_range.substr(slash + 1));
}

/// "404 Not Found": what servers write there is theirs, so the well-known ones are ours.
std::string status_text(long status) {
    static const std::map<long, const char*> known{{401, "Unauthorized"},      {403, "Forbidden"},
                                                   {404, "Not Found"},         {410, "Gone"},
                                                   {429, "Too Many Requests"}, {500, "Internal Server Error"},
                                                   {502, "Bad Gateway"},       {503, "Service Unavailable"}};
    const auto found = known.find(status);
    return found == known.end() ? std::to_string(status) : fmt::format("{} {}", status, found->second);
}

Finding bad(std::string why, std::string advice) {
    return {State::kBad, std::move(why), std::move(advice), {}};
}

Finding judge_failure(const fetch::TransferError& failure) {
    using Kind = fetch::TransferError::Kind;
    if (failure.kind == Kind::kTooManyRedirects)
        return bad(fmt::format("redirected more than {} times, possibly in a loop", fetch::kMaxRedirects),
                   "use the file's final URL");
    if (failure.kind == Kind::kCertificate)
        return bad(
            fmt::format("is unreachable: {} ({})", failure.detail, Authorities::of_environment().advice()),
            "check the server's certificate");
    if (failure.kind == Kind::kClosed || failure.kind == Kind::kTruncated)
        return bad("closed the connection before the response was complete: " + failure.detail,
                   "check the server's log");
    return bad(
        fetch::with_proxy_note("is unreachable: " + failure.detail, fetch::Route::kDirect, failure.url),
        "check the URL, the server and any firewalls");
}

Answer ask(const FilePart& part, const Rules& rules, const std::function<bool()>& stopped) {
    fetch::HttpRequest request;
    request.url = part.url;
    request.route = fetch::Route::kDirect;
    request.headers = {fmt::format("Range: bytes={}-{}", part.offset, part.offset + part.length - 1)};
    request.connect_timeout = std::chrono::seconds(5);
    request.idle_timeout = std::chrono::seconds(8);
    Answer answer;
    AddressGuard guard(rules, part.url);
    fetch::HttpSink sink;
    sink.stopped = stopped;
    sink.body = [&](std::string_view bytes) {
        const std::size_t wanted = part.length - answer.body.size();
        answer.body += bytes.substr(0, wanted);
        return bytes.size() <= wanted;  // a server without ranges sends all of a file
    };
    sink.may_connect = [&](const IpAddress& address) { return guard.allows(address); };
    try {
        answer.head = fetch::send(request, sink);
    } catch (const fetch::TransferError& failure) {
        answer.failure = guard.refusal().empty() ? judge_failure(failure)
                                                 : bad("is blocked: " + guard.refusal(),
                                                       "allow its network, or remove the web seed");
    } catch (const Error& error) {
        if (error.code() != ExitCode::kInterrupted) throw;
        answer.failure = Finding{State::kUnclear, "was not checked", "", {}};
        answer.head.url = part.url;
    }
    return answer;
}

Finding judge_size(const Answer& answer, const FilePart& part) {
    const auto size = size_told(answer);
    const std::string type = answer.head.field("content-type");
    if (answer.head.status == 200 && type.contains("html") && size != part.file_size)
        return bad("returned a web page instead of the file, possibly a login page",
                   "use a URL that needs no login, such as a presigned URL");
    if (size && *size != part.file_size)
        return bad(fmt::format("has a file of {} bytes, but the torrent expects {}", *size, part.file_size),
                   "upload the version of the content that matches the torrent");
    if (answer.head.status == 416)
        return bad(fmt::format("has a file smaller than the expected {} bytes", part.file_size),
                   "upload the version of the content that matches the torrent");
    if (const std::string& coding = answer.head.content_encoding;
        !coding.empty() && coding != "identity" && coding != "aws-chunked")
        return bad(fmt::format("returned the file with the unrequested encoding {}", coding),
                   "disable compression for these files");
    if (answer.body.size() < part.length)
        return bad(fmt::format("sent {} of {} bytes", answer.body.size(), part.length),
                   "check the server's log");
    return {size ? State::kGood : State::kUnclear, size ? "" : "does not report the file's size", "", {}};
}

Finding judge(const Answer& answer, const FilePart& part) {
    if (answer.failure) return *answer.failure;
    const long status = answer.head.status;
    if (status == 200 || status == 206 || status == 416) return judge_size(answer, part);
    return bad(fmt::format("returned HTTP {}", status_text(status)),
               status == 401 || status == 403
                   ? "allow anonymous reads, or use a presigned URL that has not expired"
               : status == 404 || status == 410 ? "check that the URL points to the content"
                                                : "check the server's log");
}

/// The bytes of a piece, padding included; nothing where it did not come whole.
std::optional<std::string> fetch_piece(const std::vector<FilePart>& parts, const Rules& rules,
                                       const std::function<bool()>& stopped) {
    std::string piece;
    for (const FilePart& part : parts) {
        if (part.pad) {
            piece.append(part.length, '\0');
            continue;
        }
        const Answer answer = ask(part, rules, stopped);
        if (judge(answer, part).bad()) return std::nullopt;
        if (answer.head.status == 200 && part.offset > 0)
            return std::nullopt;  // no ranges: from the beginning
        piece += answer.body;
    }
    return piece;
}

/// The root over the blocks of a piece (BEP 52). The tree of a file of one piece is only as wide as it needs.
hashing::Sha256Digest root_of(std::string_view piece, std::uint32_t piece_size, bool whole_file) {
    std::vector<hashing::Sha256Digest> leaves;
    for (std::size_t at = 0; at < piece.size(); at += hashing::kBlockBytes)
        leaves.push_back(sha256(piece.substr(at, hashing::kBlockBytes)));
    const std::size_t width =
        whole_file ? std::bit_ceil(leaves.size()) : piece_size / std::size_t{hashing::kBlockBytes};
    return hashing::merkle_root(hashing::portable_kernel(hashing::Algorithm::kSha256), leaves, width, {});
}

/// Is this piece of the web seed other than the manifest's? False also where that can't be told.
bool has_other_bytes(const std::string& web_seed, const manifest::Manifest& manifest,
                     const manifest::ExpectedHashes& expected, std::uint32_t piece, const Rules& rules,
                     const std::function<bool()>& stopped) {
    const bool v1 = !expected.v1.empty();
    if (piece >= (v1 ? expected.v1.size() : expected.v2.size())) return false;
    if (!v1 && !expected.v2[piece]) return false;
    const std::vector<FilePart> parts = parts_of_piece(web_seed, manifest, piece);
    const auto bytes = parts.empty() ? std::nullopt : fetch_piece(parts, rules, stopped);
    if (!bytes) return false;
    if (v1) return sha1(*bytes) != expected.v1[piece];
    const bool whole_file = parts.front().file_size <= manifest.piece_size;
    return root_of(*bytes, manifest.piece_size, whole_file) != *expected.v2[piece];
}

}  // namespace

Finding look_at(const std::string& web_seed, std::string_view manifest_bytes,
                std::optional<std::uint32_t> piece, const Rules& rules,
                const std::function<bool()>& stopped) {
    const manifest::Manifest manifest = manifest::parse_manifest(manifest_bytes, web_seed);
    Finding finding{State::kGood, "", "", web_seed};
    std::optional<std::string> base;
    for (const FilePart& part : samples(web_seed, manifest)) {
        const Answer answer = ask(part, rules, stopped);
        Finding one = judge(answer, part);
        if (one.state != State::kGood) {
            one.url = web_seed;
            if (one.bad()) return one;
            finding = one;
        }
        if (manifest.single_file || answer.head.url == part.url) continue;
        // libtorrent stops in the middle of a folder whose files are redirected one by one.
        const auto moved = moved_base(answer.head.url, part.path);
        if (!moved || (base && *base != *moved))
            return {State::kBad, "redirects each file of the directory separately, which is not supported",
                    "use the URL of the server that stores the directory", web_seed};
        base = moved;
    }
    if (base) finding.url = *base;
    if (piece && has_other_bytes(finding.url, manifest, manifest::read_hashes(manifest_bytes, web_seed),
                                 *piece, rules, stopped))
        return {State::kBad,
                fmt::format("has different content than the torrent: piece {} does not match", *piece),
                "upload the version of the content that matches the torrent", web_seed, true};
    // libtorrent takes a directory with one file for that file.
    if (!manifest.single_file && manifest.files.size() == 1)
        finding.url = url_of(finding.url, manifest, manifest.files.front());
    return finding;
}

}  // namespace shoal::webseed
