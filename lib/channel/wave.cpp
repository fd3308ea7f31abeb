#include "channel/wave.hpp"

#include <fmt/format.h>
#include <boost/endian/conversion.hpp>

#include <algorithm>
#include <cctype>

namespace shoal::channel {

std::int64_t bucket_of(std::string_view channel, std::string_view host) {
    // No name of a channel holds a line end.
    const Sha256 digest = sha256(fmt::format("{}\n{}", channel, host));
    return static_cast<std::int64_t>(boost::endian::load_big_u64(digest.data()) % kBuckets);
}

std::string label_problem(std::string_view label) {
    if (label.empty() || label.size() > kMaxLabelBytes)
        return fmt::format("must have 1 to {} characters", kMaxLabelBytes);
    const bool plain = std::all_of(label.begin(), label.end(), [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '.' || c == '_' || c == '-';
    });
    return plain ? "" : "may contain only letters, digits, '.', '_' and '-'";
}

std::string describe_wave(const Wave& wave) {
    if (wave.share == kBuckets) return "everybody";
    std::string words;
    for (const std::string& label : wave.labels)
        words += fmt::format("{}label {}", words.empty() ? "" : ", ", label);
    if (wave.share > 0)
        words += fmt::format("{}{:g} %", words.empty() ? "" : ", ",
                             100.0 * static_cast<double>(wave.share) / kBuckets);
    return words;
}

bool is_for_nobody(const Wave& wave) {
    return wave.share == 0 && wave.labels.empty();
}

bool is_in(const Wave& wave, std::string_view channel, std::string_view host,
           const std::vector<std::string>& labels) {
    if (bucket_of(channel, host) < wave.share) return true;
    return std::any_of(labels.begin(), labels.end(), [&](const std::string& label) {
        return std::binary_search(wave.labels.begin(), wave.labels.end(), label);
    });
}

}  // namespace shoal::channel
