#include "client/push/relay/installer.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/evp.h>
#include <sys/utsname.h>

#include <array>
#include <utility>

#include "client/portable/archive_file.hpp"
#include "client/portable/frames.hpp"
#include "client/portable/gzip.hpp"
#include "common/base/digest.hpp"
#include "common/text/hex.hpp"

namespace shoal::client::push {
namespace {

/// As b2sum prints it.
std::string blake2_hex(std::string_view bytes) {
    std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
    if (EVP_Digest(bytes.data(), bytes.size(), digest.data(), nullptr, EVP_blake2b512(), nullptr) != 1)
        return "-";
    return hex({reinterpret_cast<const char*>(digest.data()), digest.size()});
}

RelayPayload archive_payload(PortableArchive archive, ArchiveContent content) {
    const std::string relay = gzip_bytes(archive.launcher);
    const SharedBytes bytes = shared_bytes(std::move(archive.bytes));
    // sha256sum is on more systems, but would take a fifth of the time of a join.
    const std::string sum = content == ArchiveContent::kDaemon ? blake2_hex(*bytes) : sha256_hex(*bytes);
    const std::string line = fmt::format("{} {} {}\n", bytes->size(), sum, relay.size());
    return {shared_bytes(line + relay), bytes, shared_bytes(encode_frame({Frame::Kind::kEnd})), bytes};
}

}  // namespace

Installer::Installer(const std::vector<std::string>& archives, const WakeEvent& wake, ArchiveContent content)
    : wake_(wake), content_(content) {
    for (const std::string& path : archives) {
        ArchiveFile file = read_archive_file(path);
        Answers& answers = systems_["Linux " + file.machine];
        if (answers.archive.value)
            throw Error(ExitCode::kUsage, path, "is the second archive for " + file.machine,
                        "name one for each architecture");
        answers.program_id.value = shared_bytes(file.archive.id + "\n");
        answers.archive.value = archive_payload(std::move(file.archive), content);
    }
    utsname own{};
    ::uname(&own);
    systems_.try_emplace(std::string("Linux ") + own.machine);
}

std::optional<Failed> Installer::refusal(const std::string& system) const {
    if (systems_.contains(system)) return std::nullopt;
    std::vector<std::string> known;
    for (const auto& [name, answers] : systems_) known.push_back(name);
    return Failed{ExitCode::kFailed, fmt::format("the host runs {}, but --install has shoal only for {}: "
                                                 "install shoal on the host, or add --install-archive",
                                                 system, fmt::join(known, " and "))};
}

template <typename Value, typename Work>
const Value* Installer::prepare(Answer<Value>& answer, Work work) {
    if (answer.error) throw Error(*answer.error);
    if (answer.value) return &*answer.value;
    answer.task.start(work, wake_);
    try {
        answer.value = answer.task.take();
    } catch (const Error& error) {
        answer.error = error;
        throw;
    }
    return answer.value ? &*answer.value : nullptr;
}

bool Installer::send(bool whole_archive, const std::string& system, std::size_t host,
                     const HostConnections& connections, Broadcasts& broadcasts) {
    if (whole_archive) {
        const RelayPayload* const payload = archive(system);
        if (payload != nullptr) broadcasts.send_payload(host, *payload);
        return payload != nullptr;
    }
    const SharedBytes* const id = program_id(system);
    if (id != nullptr) connections[host]->send(*id);
    return id != nullptr;
}

const SharedBytes* Installer::program_id(const std::string& system) {
    return prepare(systems_.at(system).program_id, [] { return shared_bytes(running_program_id() + "\n"); });
}

const RelayPayload* Installer::archive(const std::string& system) {
    return prepare(systems_.at(system).archive,
                   [content = content_] { return archive_payload(portable_archive(content), content); });
}

}  // namespace shoal::client::push
