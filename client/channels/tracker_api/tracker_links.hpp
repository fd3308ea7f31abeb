#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "channel/reports.hpp"
#include "common/fetch/http_loop.hpp"

namespace shoal::client {

/// Carries the requests of all followed channels over few connections. For each tracker, it merges the
/// HeadFeeds' streams into one, and sends the HostReports together with the host's own report. Each caller
/// still gets the answers that its own request would have got.
class TrackerLinks final : public fetch::HttpRequests {
  public:
    using News = fetch::HttpLoop::News;

    /// @param describe_host  returns the host's own report
    TrackerLinks(const fetch::Authorize& authorize, std::function<channel::HostReport()> describe_host);

    Id ask(fetch::HttpRequest request, std::size_t most) override;
    Id listen(fetch::HttpRequest request) override;
    void cancel(Id id) override;

    /// Later requests for this channel carry the key. It stays for the report that the host has left.
    void set_access_key(const std::string& channel, const std::string& key) { access_keys_[channel] = key; }
    /// Makes flush() send the host's own report to this tracker, even if no channel has one.
    void report_host(const std::string& announce_url);
    /// With labels, it keeps a stream to each tracker that gets reports, and reports when that names one.
    void set_labels(std::vector<std::string> labels) { labels_ = std::move(labels); }
    /// Returns the channels that trackers have listed for those labels since the last call, by server.
    std::map<std::string, std::vector<std::string>> take_assigned() { return std::exchange(assigned_, {}); }
    /// Sends what has been asked for since the last call.
    void flush();
    std::vector<News> take();

    [[nodiscard]] std::vector<int> file_descriptors() const {
        return {direct_.http.file_descriptor(), limited_.http.file_descriptor()};
    }
    /// Returns why none of these trackers has accepted the host's last report, or nothing if one has.
    [[nodiscard]] std::string report_failure(const std::vector<std::string>& announce_urls) const;
    /// Makes report_failure() depend only on later reports.
    void forget_answers();

  private:
    struct Loop {
        fetch::HttpLoop http;
        std::map<Id, Id> callers{};  ///< of requests that were passed on, by the loop's id
    };
    struct Merged {
        std::string channel;
        fetch::HttpRequest request;
    };
    struct Link {
        std::map<Id, Merged> listeners;
        std::map<Id, Merged> reports;  ///< until they are answered
        std::vector<Id> batch;         ///< those in the request that is in flight
        Id stream = 0;
        Id request = 0;
        std::string events;  ///< what has arrived of the next one
        bool has_new_listener = false;
        bool report_is_due = false;
        std::optional<std::string> failure;  ///< none: it has not answered yet
    };

    [[nodiscard]] std::string access_key(const std::string& channel) const;
    /// Adds the channel's access key. Returns false unless the URL is that of a channel, with this query.
    bool merge(fetch::HttpRequest& request, std::string_view query, std::map<Id, Merged> Link::*into);
    void open_stream(const std::string& server, Link& link);
    void send_reports(const std::string& server, Link& link);
    void take_events(Link& link, const News& news, std::vector<News>& all);
    void take_answers(const std::string& server, Link& link, const News& news, std::vector<News>& all);

    std::function<channel::HostReport()> describe_host_;
    Loop direct_;                                     ///< for streams and reports, which must not wait
    Loop limited_;                                    ///< for roots and manifests
    std::map<std::string, Link> links_;               ///< by SCHEME://AUTHORITY
    std::map<std::string, std::string> access_keys_;  ///< by channel
    std::vector<std::string> labels_;
    std::map<std::string, std::vector<std::string>> assigned_;
    Id last_ = 0;
};

}  // namespace shoal::client
