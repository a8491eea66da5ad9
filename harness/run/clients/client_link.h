// The way from the clients of one node to the store, in a run with faults between them.
// nemesis/clients implements it. Clients need it only if they start threads or programs.
#pragma once

#include <sys/socket.h>

#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

namespace cleave {

/// In a program that serves the clients of several nodes, each client's thread has this name, with
/// its node behind it.
inline constexpr std::string_view kClientThreadPrefix = "cleave:";

class ClientLink : public std::enable_shared_from_this<ClientLink> {
 public:
  virtual ~ClientLink() = default;
  /// Stands in for connect(2), and returns 0 or its errno. Nothing: the kernel should do it.
  virtual std::optional<int> Connect(int socket, const sockaddr* address, socklen_t size) = 0;
  /// Calls `start`. The programs that it starts connect over this link.
  virtual void StartPrograms(const std::function<void()>& start) = 0;
  /// The same, but each connection belongs to the node in the name of the thread that opens it.
  virtual void StartSharedProgram(const std::function<void()>& start) { StartPrograms(start); }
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
inline void StartClientProgram(const std::function<void()>& start, bool shared = false) {
  ClientLink* const link = CurrentClientLink();
  if (link == nullptr) return start();
  shared ? link->StartSharedProgram(start) : link->StartPrograms(start);
}

}  // namespace cleave
