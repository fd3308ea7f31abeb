#include "client/content/resume_record.hpp"

#include <nlohmann/json.hpp>

#include "client/content/record_frame.hpp"
#include "common/text/bit_field.hpp"

namespace shoal::client {
namespace {

using nlohmann::json;

constexpr RecordFrame kResumeFrame{"shoal resume 2\n", RecordFrame::Checksum::kBinary};

json::binary_t to_binary(std::string_view text) {
    return json::binary_t({text.begin(), text.end()});
}

std::string from_binary(const json& value) {
    const auto& bytes = value.get_binary();
    return {bytes.begin(), bytes.end()};
}

}  // namespace

std::string encode_resume_record(const ResumeRecord& record) {
    json stamps = json::array();
    for (const auto& stamp : record.stamps) {
        if (stamp) {
            stamps.push_back({stamp->size, stamp->inode, stamp->modified_ns, stamp->changed_ns});
        } else {
            stamps.push_back(nullptr);
        }
    }
    std::vector<bool> unchecked = record.unchecked;
    unchecked.resize(record.have.size());
    const json body = {{"pieces", record.have.size()},
                       {"have", to_binary(pack_bits(record.have))},
                       {"swarm_state", to_binary(record.swarm_state)},
                       {"stamps", std::move(stamps)},
                       {"file_choices", record.file_choices},
                       {"stopped", record.stopped},
                       {"boot", to_binary(record.boot)},
                       {"unchecked", to_binary(pack_bits(unchecked))},
                       {"layout", to_binary(record.layout)},
                       {"hashes", to_binary(record.hashes)},
                       {"source", to_binary(record.source)},
                       {"info_hash", to_binary(record.info_hash)}};
    return kResumeFrame.encode(body);
}

std::optional<ResumeRecord> decode_resume_record(std::string_view bytes) {
    try {
        const json body = kResumeFrame.decode(bytes);
        ResumeRecord record;
        record.have = unpack_bits(from_binary(body.at("have")), body.at("pieces").get<std::size_t>());
        record.swarm_state = from_binary(body.at("swarm_state"));
        for (const json& stamp : body.at("stamps")) {
            if (stamp.is_null()) {
                record.stamps.emplace_back();
            } else {
                record.stamps.push_back(FileStamp{stamp.at(0), stamp.at(1), stamp.at(2), stamp.at(3)});
            }
        }
        body.at("file_choices").get_to(record.file_choices);
        record.stopped = body.at("stopped").get<bool>();
        record.boot = from_binary(body.at("boot"));
        record.unchecked = unpack_bits(from_binary(body.at("unchecked")), record.have.size());
        record.layout = from_binary(body.at("layout"));
        record.hashes = from_binary(body.at("hashes"));
        record.source = from_binary(body.at("source"));
        record.info_hash = from_binary(body.at("info_hash"));
        return record;
    } catch (const std::exception&) {
        return std::nullopt;  // damaged, or of another version
    }
}

}  // namespace shoal::client
