#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

/// The certificate authorities that outgoing TLS connections trust. The rule is documented in docs/client.md,
/// "Private certificate authorities".
namespace shoal {

/// The system's authorities, and those that the user has added to them.
class Authorities {
  public:
    /// The system's file of all authorities, and its directory of single ones. Either may be missing.
    Authorities(std::filesystem::path system_file, std::filesystem::path system_directory);

    /// With SSL_CERT_FILE, CURL_CA_BUNDLE, REQUESTS_CA_BUNDLE and SSL_CERT_DIR, as they are at the first
    /// call.
    static const Authorities& of_environment();

    /// A file that is of no use is reported only by advice(), because public servers work without it.
    /// @param setting  the name under which the user gives the file
    /// @param file     is empty if the setting is not given
    void add_file(const std::string& setting, const std::string& file);
    /// @param list  directories that are indexed by hash (see openssl-rehash), separated by colons
    void add_directories(const std::string& list);

    /// The certificates of the added files and of the system's file, as PEM. Empty if no file was added.
    [[nodiscard]] const std::string& certificates() const { return certificates_; }
    /// The added directories and the system's, separated by colons. Empty if none was added.
    [[nodiscard]] const std::string& directories() const { return directories_; }
    [[nodiscard]] const std::filesystem::path& system_file() const { return system_file_; }
    [[nodiscard]] const std::filesystem::path& system_directory() const { return system_directory_; }

    /// What to do about a server whose certificate is refused.
    /// @param refusal  OpenSSL's reason, if it is known
    [[nodiscard]] std::string advice(std::string_view refusal = {}) const;

  private:
    std::filesystem::path system_file_;
    std::filesystem::path system_directory_;
    std::vector<std::string> settings_;
    std::string certificates_;
    std::string directories_;
    std::string problems_;
};

}  // namespace shoal
