// Connects to peers, frames messages, and drops connections that a partition has silenced.
#include "targets/embedded/server/peers.h"

#include <netinet/tcp.h>

#include <boost/asio/experimental/awaitable_operators.hpp>

#include "harness/run/asio.h"
#include "harness/run/spawn.h"
#include "targets/embedded/code.h"

namespace cleave::embedded {
namespace {

using asio::ip::tcp;
using namespace std::chrono_literals;

constexpr auto kConnectTimeout = 250ms;
constexpr auto kReconnectPause = 50ms;
/// A connection is dropped when its data is not acknowledged for this long. TCP itself would back
/// off, and a healed link would stay silent for seconds.
constexpr int kUserTimeoutMs = 500;
/// A connection on which nothing arrives is probed every second, and dropped when the probes are
/// not answered. Otherwise the end that only reads would not notice a partition, and each partition
/// would leave a dead socket behind.
constexpr int kKeepAliveSeconds = 1;
constexpr int kKeepAliveProbes = 3;
constexpr size_t kMaxQueueBytes = 16 << 20;
constexpr size_t kMaxFrameBytes = 512 << 20;
/// A datagram that fits into one packet. If it were split, the loss of a part would lose it all.
constexpr size_t kMaxDatagramBytes = 1400;

void Configure(tcp::socket& socket) {
  boost::system::error_code ignored;
  socket.set_option(tcp::no_delay(true), ignored);
  socket.set_option(asio::socket_base::keep_alive(true), ignored);
  const auto set = [&socket](int option, int value) {
    setsockopt(socket.native_handle(), IPPROTO_TCP, option, &value, sizeof(value));
  };
  set(TCP_USER_TIMEOUT, kUserTimeoutMs);
  set(TCP_KEEPIDLE, kKeepAliveSeconds);
  set(TCP_KEEPINTVL, kKeepAliveSeconds);
  set(TCP_KEEPCNT, kKeepAliveProbes);
}

std::string Encode(const Message& message) {
  Encoder out;
  out.U32(message.from);
  out.U32(message.to);
  out.U8(message.once ? 1 : 0);
  out.Text(message.content);
  return out.Take();
}

std::optional<Message> Decode(std::string_view bytes) {
  Decoder in(bytes);
  Message message{in.U32(), in.U32(), in.U8() != 0, in.Text()};
  if (!in.ok() || !in.AtEnd()) return std::nullopt;
  return message;
}

}  // namespace

/// The messages that wait to be sent to one peer. `wake` is cancelled when a message was added and
/// at the end.
struct Peers::Link {
  Link(asio::io_context& io, const Endpoint& peer)
      : wake(io, asio::steady_timer::time_point::max()),
        socket(io),
        endpoint(asio::ip::make_address(peer.address), peer.port) {}
  asio::steady_timer wake;
  tcp::socket socket;
  tcp::endpoint endpoint;
  std::string queue;
  bool stopped = false;
};

Peers::Peers(asio::io_context& io, const ServerOptions& options,
             std::function<void(Message)> receive)
    : io_(io),
      bug_(options.node.bug),
      receive_(std::move(receive)),
      acceptor_(Listen(io, options.peers[options.node.self])) {
  const std::vector<Endpoint>& peers = options.peers;
  const NodeId self = options.node.self;
  for (NodeId peer = 0; peer < peers.size(); ++peer) {
    boost::system::error_code error;
    asio::ip::make_address(peers[peer].address, error);
    if (error) throw std::runtime_error(peers[peer].address + " is not an IP address");
    links_.push_back(std::make_shared<Link>(io, peers[peer]));
    if (peer != self) Spawn(io_.get_executor(), "a link to a peer", WriteTo(links_.back()));
  }
  const auto read = [this](tcp::socket socket) {
    Spawn(io_.get_executor(), "a link from a peer", ReadFrom(std::move(socket)));
  };
  Spawn(io_.get_executor(), "the port for peers", AcceptAll(acceptor_, read));
  if (!options.datagrams) return;
  datagrams_ = OpenForDatagrams(io, peers[self]);
  Spawn(io_.get_executor(), "the port for datagrams", ReadDatagrams());
}

Peers::~Peers() {
  for (const auto& link : links_) {
    link->stopped = true;
    link->wake.cancel();
  }
}

void Peers::Send(const Message& message) {
  Link& link = *links_[message.to];
  const std::string frame = Frame(Encode(message));
  if (datagrams_ && !message.once && frame.size() <= kMaxDatagramBytes) {
    const asio::ip::udp::endpoint to(link.endpoint.address(), link.endpoint.port());
    boost::system::error_code lost;
    datagrams_->send_to(asio::buffer(frame), to, 0, lost);
    return;
  }
  if (link.queue.size() > kMaxQueueBytes) return;
  const bool idle = link.queue.empty();
  link.queue += frame;
  if (idle) link.wake.cancel();
}

asio::awaitable<void> Peers::WriteTo(std::shared_ptr<Link> link) {
  using namespace asio::experimental::awaitable_operators;
  asio::steady_timer pause(link->socket.get_executor());
  while (!link->stopped) {
    link->socket = tcp::socket(link->socket.get_executor());
    pause.expires_after(kConnectTimeout);
    auto connecting = link->socket.async_connect(link->endpoint, kAwaitTuple);
    auto giving_up = pause.async_wait(kAwaitTuple);
    const auto first = co_await (std::move(connecting) || std::move(giving_up));
    const bool connected = first.index() == 0 && !std::get<0>(std::get<0>(first));
    // The messages queued meanwhile are outdated. The next heartbeat replaces them.
    link->queue.clear();
    if (connected) Configure(link->socket);
    while (connected && !link->stopped) {
      if (link->queue.empty()) {
        co_await link->wake.async_wait(kAwaitTuple);
        continue;
      }
      const std::string sending = std::exchange(link->queue, {});
      const auto [error, n] =
          co_await asio::async_write(link->socket, asio::buffer(sending), kAwaitTuple);
      if (error) break;
    }
    boost::system::error_code ignored;
    link->socket.close(ignored);
    pause.expires_after(kReconnectPause);
    co_await pause.async_wait(kAwaitTuple);
  }
}

asio::awaitable<void> Peers::ReadFrom(tcp::socket socket) {
  Configure(socket);
  std::string buffer;
  for (;;) {
    size_t at = 0;
    for (;;) {
      const FrontFrame frame = ReadFrame(std::string_view(buffer).substr(at), bug_);
      const bool lost = frame.damaged && frame.size == 0;  // where the next frame begins
      if (lost || frame.size > kMaxFrameBytes) co_return;  // close the connection
      if (!frame.damaged && !frame.content) break;
      at += frame.size;
      Take(frame);
    }
    buffer.erase(0, at);
    const size_t had = buffer.size();
    buffer.resize(had + std::max<size_t>(64 << 10, had));
    const auto [error, n] = co_await socket.async_read_some(
        asio::buffer(buffer.data() + had, buffer.size() - had), kAwaitTuple);
    if (error) co_return;
    buffer.resize(had + n);
  }
}

asio::awaitable<void> Peers::ReadDatagrams() {
  std::string buffer(kMaxDatagramBytes, '\0');
  for (;;) {
    const auto [error, n] = co_await datagrams_->async_receive(asio::buffer(buffer), kAwaitTuple);
    if (error == asio::error::operation_aborted) co_return;
    if (!error) Take(ReadFrame(std::string_view(buffer).substr(0, n), bug_));
  }
}

/// A message that was damaged on its way counts as lost.
void Peers::Take(const FrontFrame& frame) {
  auto message = frame.content ? Decode(*frame.content) : std::nullopt;
  if (message) receive_(std::move(*message));
}

}  // namespace cleave::embedded
