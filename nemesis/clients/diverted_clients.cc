// See diverted_clients.h. This file replaces the C library's connect for the whole program, and so
// for libpq and the other drivers, too. Clients share their thread with the probes. So a client
// gets an executor of its own, which marks the thread while the client's code runs.
#include "nemesis/clients/diverted_clients.h"

#include "nemesis/clients/client_relay.h"
#include "nemesis/clients/diverted_programs.h"

extern "C" __attribute__((visibility("default"))) int connect(int socket, const sockaddr* address,
                                                              socklen_t size) {
  cleave::ClientLink* const link = cleave::CurrentClientLink();
  std::optional<int> error;
  if (link != nullptr) error = link->Connect(socket, address, size);
  if (!error) error = cleave::ConnectDirectly(socket, address, size);
  if (*error == 0) return 0;
  errno = *error;
  return -1;
}

namespace cleave {
namespace {

class RelayedLink : public ClientLink {
 public:
  RelayedLink(std::string node, std::shared_ptr<ClientRelay> relay)
      : node_(std::move(node)), relay_(std::move(relay)) {}

  std::optional<int> Connect(int socket, const sockaddr* address, socklen_t size) override {
    return relay_->Connect(node_, socket, address, size);
  }
  void StartPrograms(const std::function<void()>& start) override {
    if (!programs_) programs_ = std::make_unique<DivertedPrograms>(ToRelay(), node_);
    programs_->Start(start);
  }
  void StartSharedProgram(const std::function<void()>& start) override {
    if (!shared_) shared_ = std::make_unique<DivertedPrograms>(ToRelay(), std::nullopt);
    shared_->Start(start);
  }

 private:
  DivertedPrograms::Connector ToRelay() const {
    return std::bind_front(&ClientRelay::Connect, relay_.get());
  }

  const std::string node_;
  const std::shared_ptr<ClientRelay> relay_;
  std::unique_ptr<DivertedPrograms> programs_, shared_;
};

}  // namespace

/// An executor of Asio that runs its functions with the link as the current one.
struct ClientLinkExecutor {
  using Blocking = asio::execution::blocking_t;

  asio::io_context::executor_type io;
  std::shared_ptr<ClientLink> link;

  bool operator==(const ClientLinkExecutor&) const noexcept = default;
  asio::execution_context& query(asio::execution::context_t) const noexcept { return io.context(); }
  Blocking query(Blocking blocking) const noexcept { return asio::query(io, blocking); }
  ClientLinkExecutor require(Blocking::never_t how) const { return {asio::require(io, how), link}; }
  ClientLinkExecutor require(Blocking::possibly_t how) const {
    return {asio::require(io, how), link};
  }
  template <class Function>
  void execute(Function function) const {
    io.execute([own = link, function = std::move(function)]() mutable {
      const OnClientLink on(own.get());
      std::move(function)();
    });
  }
};

namespace {

class DivertedClient : public Client {
 public:
  DivertedClient(const ClientLinkExecutor& executor, std::unique_ptr<Client> client)
      : executor_(executor), client_(std::move(client)) {}

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    auto [error, completion] = co_await asio::co_spawn(executor_, OnLink(invocation), kAwaitTuple);
    CurrentClientLink() = nullptr;  // the caller goes on inside the client's last function
    if (error) std::rethrow_exception(error);
    co_return std::move(completion);
  }

 private:
  asio::awaitable<Completion> OnLink(const Invocation& invocation) {
    co_return co_await client_->Invoke(invocation);
  }

  const asio::any_io_executor executor_;
  const std::unique_ptr<Client> client_;
};

}  // namespace

DivertedClients::DivertedClients(asio::io_context& io)
    : io_(io), relay_(std::make_shared<ClientRelay>()) {}

std::shared_ptr<ClientLink> DivertedClients::LinkOf(const std::string& node) {
  std::shared_ptr<ClientLink>& link = links_[node];
  if (!link) link = std::make_shared<RelayedLink>(node, relay_);
  return link;
}

std::unique_ptr<Client> DivertedClients::Open(
    const std::string& node, const std::function<std::unique_ptr<Client>()>& open) {
  const std::shared_ptr<ClientLink> link = LinkOf(node);
  const OnClientLink on(link.get());
  std::unique_ptr<Client> client = open();
  if (!client) return nullptr;
  return std::make_unique<DivertedClient>(ClientLinkExecutor{io_.get_executor(), link},
                                          std::move(client));
}

}  // namespace cleave
