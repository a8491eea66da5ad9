// See store_socket.h.
#include "targets/common/store_socket.h"

#include <netdb.h>
#include <sys/un.h>

#include <atomic>
#include <cstring>

#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/record/logins/store_url.h"
#include "targets/common/socket_wait.h"

namespace cleave {
namespace {

using asio::ip::tcp;
using boost::system::error_code;

constexpr std::chrono::seconds kTlsHandshakeTime{5};

/// Passes operation_aborted on unchanged, so that the runner recognises its own deadline.
[[noreturn]] void ThrowNetworkError(const error_code& error, const std::string& doing, bool sent) {
  namespace e = asio::error;
  if (error == e::operation_aborted) throw boost::system::system_error(error);
  const std::string text = Format("{}: {}", doing, error.message());
  if (error == e::connection_refused) throw StoreError("connection-refused", text, !sent);
  if (error == e::timed_out) throw StoreError("connect-timeout", text, !sent);
  if (error == e::host_unreachable || error == e::network_unreachable || error == e::network_down) {
    throw StoreError("unreachable", text, !sent);
  }
  throw StoreError("connection-reset", text, !sent);
}

/// Such a connection is made or refused at once. Reading and writing are the same as with TCP.
void ConnectToPath(const std::string& path, tcp::socket* into) {
  sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = {}};
  const size_t copied = path.copy(address.sun_path, sizeof address.sun_path - 1);
  const int flags = SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK;
  into->assign(tcp::v4(), Checked(socket(AF_UNIX, flags, 0), "socket"));
  const auto* any = reinterpret_cast<const sockaddr*>(&address);
  errno = ENAMETOOLONG;
  if (copied == path.size() && connect(into->native_handle(), any, sizeof address) == 0) return;
  const error_code error(errno, boost::system::system_category());
  throw StoreError("connection-refused", Format("connecting to {}: {}", path, error.message()),
                   true);
}

struct HostLookup {
  std::vector<asio::ip::address> addresses;
  std::atomic<int> error = 0;  // written last

  void Run(const std::string& host) {
    addrinfo wanted = {}, *first = nullptr;
    wanted.ai_socktype = SOCK_STREAM;
    const int result = getaddrinfo(host.c_str(), nullptr, &wanted, &first);
    for (const addrinfo* found = first; found != nullptr; found = found->ai_next) {
      tcp::endpoint endpoint;
      std::memcpy(endpoint.data(), found->ai_addr, found->ai_addrlen);
      addresses.push_back(endpoint.address());
    }
    if (result == 0) freeaddrinfo(first);
    error = result;
  }
};

}  // namespace

asio::awaitable<std::vector<asio::ip::address>> LookUpHost(std::string host) {
  error_code no_address;
  std::vector<asio::ip::address> numeric(1, asio::ip::make_address(host, no_address));
  if (!no_address) co_return numeric;
  // Asio's resolver cannot be cancelled, and a silent name server would hold up the program's end.
  const auto executor = co_await asio::this_coro::executor;
  const auto lookup = std::make_shared<HostLookup>();
  SideThread side = StartSideThread(executor, [lookup, host] { lookup->Run(host); });
  side.thread.detach();
  co_await WaitUntil(side.done, asio::posix::stream_descriptor::wait_read, std::nullopt);
  if (lookup->error == 0) co_return lookup->addresses;
  throw StoreError("unreachable",
                   Format("cannot resolve the host name {}: {}", host, gai_strerror(lookup->error)),
                   true);
}

StoreSocket::Deadline::Deadline(const StoreSocket& socket, std::chrono::milliseconds time)
    : timer_(socket.socket_->get_executor(), time) {
  // The handler may run after the waiting coroutine has ended, so it owns what it uses.
  timer_.async_wait(
      [flag = std::weak_ptr(passed_), weak = std::weak_ptr(socket.socket_)](error_code error) {
        const auto passed = flag.lock();
        const auto waiting = weak.lock();
        if (error || !passed || !waiting) return;
        *passed = true;
        waiting->close(error);
      });
}

bool StoreSocket::Deadline::Passed() {
  timer_.cancel();
  return *passed_;
}

asio::awaitable<std::string> StoreSocket::Connect(std::string host, uint16_t port, TlsContext tls,
                                                  std::chrono::milliseconds timeout) {
  if (host.starts_with('/')) {
    if (tls) throw StoreError("tls", "TLS over a Unix socket is not supported", true);
    ConnectToPath(host, socket_.get());
    co_return host;
  }
  const std::vector<asio::ip::address> addresses = co_await LookUpHost(host);
  tcp::endpoint endpoint;
  error_code error, ignored;
  for (const asio::ip::address& address : addresses) {
    endpoint = tcp::endpoint(address, port);
    socket_->close(ignored);
    Deadline deadline(*this, timeout);
    const auto [result] = co_await socket_->async_connect(endpoint, kAwaitTuple);
    error = deadline.Passed() ? asio::error::timed_out : result;
    if (!error || error == asio::error::operation_aborted) break;
  }
  if (error) ThrowNetworkError(error, Format("connecting to {}", HostAndPort(host, port)), false);
  socket_->set_option(tcp::no_delay(true), ignored);
  if (tls) {
    tls_ = std::make_unique<TlsSession>(tls, host);
    co_await Handshake(*tls_);
  }
  co_return endpoint.address().to_string();
}

asio::awaitable<void> StoreSocket::Handshake(TlsSession& tls) {
  Deadline deadline(*this, kTlsHandshakeTime);
  std::string bytes(size_t{16} << 10, '\0');
  try {
    while (!tls.Handshake()) {
      co_await WriteRaw(tls.Outgoing());
      const size_t size = co_await ReadRaw(bytes);
      if (size == 0) throw StoreError("connection-closed", "the server closed the connection");
      tls.Incoming({bytes.data(), size});
    }
    co_await WriteRaw(tls.Outgoing());
  } catch (const StoreError& error) {
    const std::string when = error.symbol == "tls" ? "" : "during the TLS handshake: ";
    throw StoreError(error.symbol, when + error.what(), true);
  } catch (const boost::system::system_error&) {
    if (!deadline.Passed()) throw;
    throw StoreError("connect-timeout", "the server does not answer the TLS handshake", true);
  }
}

asio::awaitable<void> StoreSocket::Write(std::string bytes) {
  if (!tls_) return WriteRaw(std::move(bytes));
  tls_->Encrypt(bytes);
  return WriteRaw(tls_->Outgoing());
}

asio::awaitable<void> StoreSocket::WriteRaw(std::string bytes) {
  const auto [error, sent] = co_await asio::async_write(*socket_, asio::buffer(bytes), kAwaitTuple);
  if (error) ThrowNetworkError(error, "sending the request", sent > 0);
}

asio::awaitable<size_t> StoreSocket::Read(std::span<char> into) {
  return tls_ ? ReadDecrypted(into) : ReadRaw(into);
}

asio::awaitable<size_t> StoreSocket::ReadRaw(std::span<char> into) {
  const auto space = asio::buffer(into.data(), into.size());
  const auto [error, size] = co_await socket_->async_read_some(space, kAwaitTuple);
  if (error && error != asio::error::eof) ThrowNetworkError(error, "waiting for the reply", true);
  co_return size;
}

asio::awaitable<size_t> StoreSocket::ReadDecrypted(std::span<char> into) {
  for (;;) {
    if (const std::optional<size_t> size = tls_->Decrypt(into)) co_return *size;
    const size_t received = co_await ReadRaw(into);
    if (received == 0) co_return 0;
    tls_->Incoming(into.first(received));
  }
}

bool StoreSocket::Idle() const {
  return IsSilent(socket_->native_handle()) && !(tls_ && tls_->HasUnreadBytes());
}

}  // namespace cleave
