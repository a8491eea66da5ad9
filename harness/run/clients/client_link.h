// The way from the clients of one node to the store, in a run with faults between them.
// nemesis/clients implements it. Clients need it only if they start threads or programs.
#pragma once

#include <sys/socket.h>

#include <functional>
#include <memory>
#include <optional>
#include <utility>

namespace cleave {

class ClientLink : public std::enable_shared_from_this<ClientLink> {
 public:
  virtual ~ClientLink() = default;
  /// Stands in for connect(2), and returns 0 or its errno. Nothing: the kernel should do it.
  virtual std::optional<int> Connect(int socket, const sockaddr* address, socklen_t size) = 0;
  /// Calls `start`. The programs that it starts connect over this link.
  virtual void StartPrograms(const std::function<void()>& start) = 0;
};

/// The link of the client whose code runs on this thread now, or nullptr.
inline ClientLink*& CurrentClientLink() {
  thread_local ClientLink* link = nullptr;
  return link;
}

/// Makes a link the current one while it lives.
class OnClientLink {
 public:
  explicit OnClientLink(ClientLink* link) : before_(std::exchange(CurrentClientLink(), link)) {}
  ~OnClientLink() { CurrentClientLink() = before_; }
  OnClientLink(const OnClientLink&) = delete;
  OnClientLink& operator=(const OnClientLink&) = delete;

 private:
  ClientLink* const before_;
};

/// Calls `start`, which starts the program of a client.
inline void StartClientProgram(const std::function<void()>& start) {
  ClientLink* const link = CurrentClientLink();
  link == nullptr ? start() : link->StartPrograms(start);
}

}  // namespace cleave
