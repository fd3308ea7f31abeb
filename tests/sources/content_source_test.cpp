#include <fmt/format.h>
#include <gtest/gtest.h>

#include <atomic>
#include <cstdlib>
#include <map>

#include "common/http/server.hpp"
#include "common/posix/file_io.hpp"
#include "sources/content_source.hpp"
#include "tests/support/temporary_folder.hpp"

namespace shoal::sources {
namespace {

/// One file on disk, which a server also offers as a web page, as an object and in a hub repository.
class SourceContract : public testing::TestWithParam<std::string> {
  protected:
    static constexpr std::size_t kSize = 1'200'000;

    SourceContract() {
        for (const char* name : {"AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE"})
            ::setenv(name, "/dev/null", 1);
        for (const char* name : {"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"})
            ::setenv(name, "test", 1);
        rewrite();
        http::ServerOptions options;
        options.listen = {Endpoint::parse("127.0.0.1:0").value()};
        server.emplace(options, [this](const auto& request, auto& response) { answer(request, response); });
        server->start();
        const std::string endpoint = "http://" + server->addresses().front().to_string();
        ::setenv("HF_ENDPOINT", endpoint.c_str(), 1);
        ::setenv("HF_TOKEN", "test", 1);
        const std::map<std::string, std::string> locations{{"local", path},
                                                           {"http", endpoint + "/bucket/a%20model"},
                                                           {"s3", "s3://bucket/a model"},
                                                           {"private_s3", "s3://bucket/a model"},
                                                           {"s3_prefix", "s3://bucket/"},
                                                           {"hub", "hf://org/bucket"},
                                                           {"hub_file", "hf://org/bucket/a model"}};
        if (GetParam() == "http" || GetParam() == "s3") web_seed = endpoint + "/bucket/a%20model";
        source = open_source(locations.at(GetParam()), {endpoint, "", {}}, true);
    }

    static std::string content_of(int number) {
        std::string bytes;
        while (bytes.size() < kSize) bytes += std::to_string(number++);
        return bytes.substr(0, kSize);
    }

    void rewrite() {
        content = content_of(++revision);
        write_file_atomically(path, content, Overwrite::kYes);
    }

    /// Returns an empty string for other requests.
    [[nodiscard]] std::string listing(std::string_view route) const {
        if (route == "/api/models/org/bucket/revision/main")
            return fmt::format(R"({{"sha": "{:040}", "siblings": [{{"rfilename": "a model"}}]}})",
                               revision.load());
        if (route.starts_with("/api/models/org/bucket/tree/"))
            return fmt::format(R"([{{"type": "file", "path": "a model", "size": {}, "oid": "{:040}"}}])",
                               kSize, revision.load());
        if (route != "/bucket/") return {};
        return fmt::format(
            "<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>a&#32;model</Key><Size>{}</"
            "Size><ETag>&quot;{}&quot;</ETag></Contents></ListBucketResult>",
            kSize, revision.load());
    }

    void answer(const http::Request& request, http::Response& response) const {
        if (GetParam() == "private_s3" && request.header("Authorization").empty()) response.status = 403;
        if (!std::filesystem::exists(path)) response.status = 404;
        response.body = listing(request.path);
        if (response.status != 200 || !response.body.empty()) return;
        if (request.path == "/bucket/a%20model") response.body = read_file(path, kSize);
        for (int commit = 1; commit <= revision; ++commit)
            if (request.path == fmt::format("/org/bucket/resolve/{:040}/a%20model", commit))
                response.body = content_of(commit);
        if (response.body.empty()) {
            response.status = 404;
            return;
        }
        response.headers.emplace_back("ETag", fmt::format("\"{}\"", revision.load()));
        const std::string range(request.header("Range"));
        if (range.empty() || ignores_ranges) return;
        const std::size_t first = std::stoul(range.substr(range.find('=') + 1));
        const std::size_t last =
            range.ends_with('-') ? kSize - 1 : std::stoul(range.substr(range.find('-') + 1));
        response.status = 206;
        response.headers.emplace_back("Content-Range", fmt::format("bytes {}-{}/{}", first, last, kSize));
        response.body = response.body.substr(first, last - first + 1);
    }

    manifest::WalkedFile listed() { return source->list({}, stopped).files.at(0); }

    std::string read(const manifest::WalkedFile& file, std::uint64_t offset, std::uint64_t size) {
        std::string bytes;
        source->read(
            file, offset, size, [&](std::string_view part) { bytes += part; }, stopped);
        return bytes;
    }

    std::optional<ExitCode> failure(
        const manifest::WalkedFile& file, const hashing::ByteSink& sink = [](std::string_view) {}) {
        try {
            source->read(file, 0, kSize, sink, stopped);
            return std::nullopt;
        } catch (const Error& error) {
            return error.code();
        }
    }

    test::TemporaryFolder folder;
    std::filesystem::path path = folder / "a model";
    std::string content;
    std::string web_seed;
    std::atomic<int> revision = 0;
    std::atomic<bool> ignores_ranges = false;
    Stopped stopped = [] { return false; };
    std::optional<http::Server> server;
    std::unique_ptr<ContentSource> source;
};

TEST_P(SourceContract, ListsPathSizeVersionAndWebSeed) {
    const manifest::WalkedFile file = listed();
    EXPECT_EQ(source->name(), GetParam() == "hub" || GetParam() == "s3_prefix" ? "bucket" : "a model");
    EXPECT_EQ(source->path(), file.on_disk);
    EXPECT_EQ(file.path, "a model");
    EXPECT_EQ(file.size, kSize);
    EXPECT_EQ(file.web_seed, web_seed);
    EXPECT_EQ(file.version, listed().version);
    rewrite();
    EXPECT_NE(file.version, listed().version);
}

TEST_P(SourceContract, ReadsExactlyTheRange) {
    const manifest::WalkedFile file = listed();
    using Range = std::pair<std::size_t, std::size_t>;
    for (const Range& range : {Range{0, kSize}, {0, 1}, {7, 0}, {7, kSize - 8}, {kSize - 1, 1}, {kSize, 0}})
        EXPECT_TRUE(read(file, range.first, range.second) == content.substr(range.first, range.second))
            << range.first << " + " << range.second;
    ignores_ranges = true;
    EXPECT_EQ(read(file, 100'000, 50), content.substr(100'000, 50));
}

TEST_P(SourceContract, ReadsOnlyTheListedVersion) {
    const manifest::WalkedFile old = listed();
    rewrite();
    if (source->commit().empty()) {
        EXPECT_EQ(failure(old), ExitCode::kMismatch);
    } else {
        EXPECT_TRUE(read(old, 0, kSize) == content_of(1));
    }
    EXPECT_EQ(read(listed(), 0, 50), content.substr(0, 50));
    EXPECT_EQ(failure(old), ExitCode::kMismatch);
}

TEST_P(SourceContract, EndsWhenTheSinkFailsOrAStopIsRequested) {
    const manifest::WalkedFile file = listed();
    EXPECT_EQ(failure(file, [](std::string_view) { throw file_error("copy", ENOSPC); }),
              ExitCode::kFileSystem);
    stopped = [] { return true; };
    EXPECT_EQ(failure(file), ExitCode::kInterrupted);
}

TEST_P(SourceContract, MissingContentIsAnError) {
    const manifest::WalkedFile file = listed();
    std::filesystem::remove(path);
    EXPECT_THROW(read(file, 0, 1), Error);
    EXPECT_THROW(listed(), Error);
}

INSTANTIATE_TEST_SUITE_P(All, SourceContract,
                         testing::Values("local", "http", "s3", "private_s3", "s3_prefix", "hub", "hub_file"),
                         [](const auto& kind) { return kind.param; });

}  // namespace
}  // namespace shoal::sources
