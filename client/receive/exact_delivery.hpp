#pragma once

#include "client/receive/destination_record.hpp"
#include "client/receive/staging/delivery_method.hpp"

namespace shoal::client {

/// Stages all wanted files. If the record permits a replacement, the final path then gets exactly the
/// manifest's tree, or the selected files of it. A repair also keeps the files that no torrent lists.
class ExactDelivery final : public DeliveryMethod {
  public:
    /// @param record  outlives this object
    explicit ExactDelivery(DestinationRecord& record) : record_(record) {}

    [[nodiscard]] std::filesystem::path path() const override;
    /// If only some files of the torrent are wanted, those that exist and are right are no longer wanted.
    Finding inspect(const Manifest& manifest, const Inspection& inspection) override;
    void require_replaceable(bool everything) const override;
    [[nodiscard]] Manifest wanted(const Manifest& manifest) const override;
    [[nodiscard]] const std::vector<bool>& pieces_in_place() const override;
    [[nodiscard]] std::optional<std::vector<std::string>> reusable_files() const override {
        return std::nullopt;
    }
    [[nodiscard]] std::uint64_t missing_space(const Manifest& manifest,
                                              const std::filesystem::path& staged) const override;
    [[nodiscard]] StagingFolder::Access staging_access() const override {
        return StagingFolder::Access::kByUmask;
    }
    void prepare(const StagingFolder&) const override {}
    bool deliver(const Manifest& manifest, StagingFolder& staging, const DeliveryOptions& options) override;
    void stage_everything(const Inspection&) override {}

  private:
    DestinationRecord& record_;
};

/// Returns the manifest with the files that the next delivery moves.
manifest::Manifest incoming_files(const manifest::Manifest& manifest, const DestinationRecord& record);
std::vector<std::string> paths_of(const manifest::Manifest& manifest);
/// Returns whether the next delivery compares the staged files with those of an existing directory.
bool replaces_directory(const manifest::Manifest& manifest, const DestinationRecord& record);

}  // namespace shoal::client
