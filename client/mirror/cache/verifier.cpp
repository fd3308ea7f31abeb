#include "client/mirror/cache/verifier.hpp"

namespace shoal::mirror {

Verifier::Verifier(BlobId blob, SentPrefixes& sent)
    : blob_(std::move(blob)),
      sent_(sent),
      digester_(kind_of(blob_.digest), blob_.size),
      earlier_(sent.of(blob_)) {}

void Verifier::hash(std::string_view bytes) {
    digester_.add(bytes);
    position_ += bytes.size();
}

Prefix Verifier::prefix() const {
    return {position_,
            sources::FileDigester(digester_).finish().substr(0, 64)};  // it has to fit in a file name
}

void Verifier::update(std::string_view bytes) {
    while (!earlier_.empty() && earlier_.begin()->first <= position_ + bytes.size()) {
        const Prefix earlier = earlier_.extract(earlier_.begin()).value();
        const std::size_t count = earlier.first - position_;
        hash(bytes.substr(0, count));
        bytes.remove_prefix(count);
        compared_.emplace_back(earlier, earlier == prefix());
    }
    hash(bytes);
    const Prefix before = std::exchange(recorded_, prefix());
    sent_.replace(blob_, before, recorded_);
}

bool Verifier::finish() {
    const bool right = position_ == blob_.size && blob_.digest.ends_with(':' + digester_.finish());
    if (!right) compared_.clear();
    compared_.emplace_back(recorded_, right);
    for (const auto& [sent, good] : compared_)
        sent_.replace(blob_, sent, good ? Prefix() : SentPrefixes::wrong(blob_));
    return right;
}

}  // namespace shoal::mirror
