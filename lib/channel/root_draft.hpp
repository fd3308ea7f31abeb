#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "channel/root.hpp"

namespace shoal::channel {

/// A root on its way from one signer to the next. With it goes the root before it, whose keys sign it too.
/// Its file is a `.channel` file once no signature is missing.
class RootDraft {
  public:
    /// How far one root's keys are with signing.
    struct Signers {
        std::int64_t version = 1;  ///< of the root that names them
        std::int64_t there = 0;
        std::int64_t needed = 1;
        std::vector<PublicKey> others;  ///< keys that have not signed
    };

    /// @param former  the root before it; none: it is a channel's first one
    /// Throws Error: kUsage for a root that makes no sense, kRefused for one that does not follow `former`.
    RootDraft(Root root, std::optional<SignedRoot> former);
    /// What write() gave, or a `.channel` file. Throws Error (kRefused), also where a signature by one of the
    /// keys is wrong.
    RootDraft(std::string_view bytes, std::string_view source);
    [[nodiscard]] std::string write() const;

    /// Throws Error (kRefused) for a key that is a root key neither here nor in the root before.
    void check_signer(const PublicKey& key) const;
    /// The same; does nothing where the key has signed already.
    void sign(const SecretKey& key);

    [[nodiscard]] const Root& root() const { return root_.root; }
    /// Of this root, and then of the one before it where that counts.
    [[nodiscard]] std::vector<Signers> signers() const;
    [[nodiscard]] bool complete() const;

  private:
    SignedRoot root_;
    std::optional<SignedRoot> former_;
};

}  // namespace shoal::channel
