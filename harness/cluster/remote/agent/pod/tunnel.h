// Carries TCP connections as messages over an agent's link. Each end of the link has one Tunnel.
// Invariant: each side of a connection gets a prefix of what the other sent.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "harness/base/json.h"
#include "harness/run/asio.h"

namespace cleave {

/// A message has "stream", and one of "bytes" (base64), "end" (no more will come), "reset" and
/// "written" (so many more bytes have left the other end).
class Tunnel {
 public:
  /// A stream is not read while so many of its bytes are on their way. So a side that does not read
  /// holds up its peer, as with TCP, and fills neither the link nor the memory.
  static constexpr size_t kWindow = size_t{256} << 10;

  explicit Tunnel(std::function<void(Json)> send) : send_(std::move(send)) {}
  ~Tunnel() { Clear(); }
  Tunnel(const Tunnel&) = delete;
  Tunnel& operator=(const Tunnel&) = delete;

  void Carry(int64_t id, asio::ip::tcp::socket connected);
  /// Connects first. If that fails, it resets the stream and calls `failed`.
  void Dial(int64_t id, asio::ip::tcp::socket unconnected, const asio::ip::tcp::endpoint& server,
            std::function<void()> failed);
  /// Takes what the other end has sent.
  void Take(const Json& message);
  /// Resets all connections, and tells the other end nothing.
  void Clear();

 private:
  struct Stream;
  using StreamPtr = std::shared_ptr<Stream>;

  void Begin(const StreamPtr& stream);
  void Read(const StreamPtr& stream);
  void Write(const StreamPtr& stream);
  void Break(const StreamPtr& stream);

  std::function<void(Json)> send_;
  std::map<int64_t, StreamPtr> streams_;
};

}  // namespace cleave
