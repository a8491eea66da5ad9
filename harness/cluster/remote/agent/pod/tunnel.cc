// See tunnel.h. A handler may run after the tunnel's end, so it first asks its stream's socket.
#include "harness/cluster/remote/agent/pod/tunnel.h"

#include <array>
#include <deque>

#include "harness/base/base64.h"

namespace cleave {

/// A receipt for every piece would double the messages.
static constexpr size_t kBytesPerReceipt = Tunnel::kWindow / 4;

struct Tunnel::Stream {
  Stream(int64_t number, asio::ip::tcp::socket its) : id(number), socket(std::move(its)) {}
  void Reset() {
    boost::system::error_code ignored;
    socket.set_option(asio::socket_base::linger(true, 0), ignored);
    socket.close(ignored);
  }

  const int64_t id;
  asio::ip::tcp::socket socket;
  std::array<char, 16384> buffer = {};
  std::deque<std::string> unwritten;  // "" stands for the end
  size_t in_flight = 0;               // sent, and not known to be written at the other end
  size_t unreported = 0;              // written here
  bool connected = false;
  int open_directions = 2;
};

void Tunnel::Carry(int64_t id, asio::ip::tcp::socket connected) {
  Begin(streams_[id] = std::make_shared<Stream>(id, std::move(connected)));
}

void Tunnel::Dial(int64_t id, asio::ip::tcp::socket unconnected,
                  const asio::ip::tcp::endpoint& server, std::function<void()> failed) {
  const StreamPtr stream = streams_[id] = std::make_shared<Stream>(id, std::move(unconnected));
  stream->socket.async_connect(
      server, [this, stream, failed = std::move(failed)](boost::system::error_code error) {
        if (!stream->socket.is_open()) return;
        if (!error) return Begin(stream);
        failed();
        Break(stream);
      });
}

void Tunnel::Begin(const StreamPtr& stream) {
  boost::system::error_code ignored;
  stream->socket.set_option(asio::ip::tcp::no_delay(true), ignored);
  stream->connected = true;
  Read(stream);
  Write(stream);
}

void Tunnel::Read(const StreamPtr& stream) {
  stream->socket.async_read_some(
      asio::buffer(stream->buffer), [this, stream](boost::system::error_code error, size_t size) {
        if (!stream->socket.is_open()) return;
        if (!error) {
          send_({{"stream", stream->id}, {"bytes", Base64Encode({stream->buffer.data(), size})}});
          stream->in_flight += size;
          if (stream->in_flight < kWindow) Read(stream);
          return;
        }
        if (error != asio::error::eof) return Break(stream);
        send_({{"stream", stream->id}, {"end", true}});
        if (--stream->open_directions == 0) streams_.erase(stream->id);
      });
}

void Tunnel::Write(const StreamPtr& stream) {
  if (stream->unwritten.empty()) return;
  if (stream->unwritten.front().empty()) {
    shutdown(stream->socket.native_handle(), SHUT_WR);
    if (--stream->open_directions == 0) streams_.erase(stream->id);
    return;
  }
  const auto written = [this, stream](boost::system::error_code error, size_t size) {
    if (!stream->socket.is_open()) return;
    if (error) return Break(stream);
    if (stream->unwritten.front().erase(0, size).empty()) stream->unwritten.pop_front();
    stream->unreported += size;
    if (stream->unreported >= kBytesPerReceipt) {
      send_({{"stream", stream->id}, {"written", std::exchange(stream->unreported, 0)}});
    }
    Write(stream);
  };
  stream->socket.async_write_some(asio::buffer(stream->unwritten.front()), written);
}

void Tunnel::Break(const StreamPtr& stream) {
  send_({{"stream", stream->id}, {"reset", true}});
  stream->Reset();
  streams_.erase(stream->id);
}

void Tunnel::Take(const Json& message) {
  const auto found = streams_.find(message.at("stream").get<int64_t>());
  if (found == streams_.end()) return;
  const StreamPtr stream = found->second;
  if (message.contains("written")) {
    const bool waited = stream->in_flight >= kWindow;
    stream->in_flight -= std::min(stream->in_flight, message.at("written").get<size_t>());
    if (waited && stream->in_flight < kWindow) Read(stream);
    return;
  }
  const std::optional<std::string> bytes = Base64Decode(message.value("bytes", ""));
  if (!bytes || message.contains("reset")) {
    stream->Reset();
    streams_.erase(found);
    return;
  }
  stream->unwritten.push_back(*bytes);
  if (stream->connected && stream->unwritten.size() == 1) Write(stream);
}

void Tunnel::Clear() {
  for (const auto& entry : streams_) entry.second->Reset();
  streams_.clear();
}

}  // namespace cleave
