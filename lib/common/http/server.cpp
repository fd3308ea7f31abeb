#include "common/http/server.hpp"

#include <fcntl.h>

#include <algorithm>
#include <cerrno>
#include <memory>
#include <utility>

#include "common/base/error.hpp"
#include "common/base/mutex.hpp"
#include "common/http/listen.hpp"
#include "common/http/tls_context.hpp"
#include "common/http/worker.hpp"

namespace shoal::http {

struct Server::Impl {
    Shared shared;
    std::vector<Endpoint> addresses;
    std::vector<std::unique_ptr<Worker>> workers;
};

Server::Server(ServerOptions options, Handler handler) : impl_(std::make_unique<Impl>()) {
    impl_->shared.options = std::move(options);
    impl_->shared.handler = std::move(handler);
    const ServerOptions& set = impl_->shared.options;
    if (set.tls) impl_->shared.tls = make_tls_context(*set.tls);
    for (unsigned i = 0; i < std::max(1u, set.threads); ++i)
        impl_->workers.push_back(std::make_unique<Worker>(impl_->shared));
    for (Endpoint endpoint : set.listen) {
        bool first = true;
        for (const auto& worker : impl_->workers) {
            worker->add_listener(listen_on(endpoint, std::exchange(first, false)));
        }
        impl_->addresses.push_back(endpoint);
    }
    for (const auto& path : set.listen_paths) {
        const FileDescriptor socket(listen_on_path(path));
        for (const auto& worker : impl_->workers) {
            const int copy = ::fcntl(socket.get(), F_DUPFD_CLOEXEC, 0);
            if (copy < 0) throw file_error(path.string(), errno);
            worker->add_listener(copy);
        }
    }
}

Server::~Server() {
    stop();
}

const std::vector<Endpoint>& Server::addresses() const {
    return impl_->addresses;
}

void Server::start() {
    for (const auto& worker : impl_->workers) worker->start();
}

void Server::take_back(FileDescriptor socket, const Endpoint& remote) {
    impl_->workers.front()->take_back(std::move(socket), remote);
}

void Server::reload_tls() {
    const auto& files = impl_->shared.options.tls;
    if (!files) return;
    auto context = make_tls_context(*files);
    const Lock lock(impl_->shared.tls_mutex);
    impl_->shared.tls = std::move(context);
}

std::optional<CertificateValidity> Server::certificate() const {
    const Lock lock(impl_->shared.tls_mutex);
    if (!impl_->shared.tls) return std::nullopt;
    return validity_of(*impl_->shared.tls);
}

void Server::stop() {
    for (const auto& worker : impl_->workers) worker->stop();
    for (const auto& worker : impl_->workers) worker->join();
}

std::optional<CertificateValidity> check(const ServerOptions& options) {
    if (!options.tls) return std::nullopt;
    return validity_of(*make_tls_context(*options.tls));
}

ServerCounters Server::counters() const {
    const Shared& shared = impl_->shared;
    return {shared.open_connections.load(), shared.accepted.load(), shared.refused.load(),
            shared.requests.load()};
}

}  // namespace shoal::http
