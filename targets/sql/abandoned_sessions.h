// Bounds the sessions that clients have given up and that a server has not ended yet. A session
// that waits for a disk, a lock or a standby does not notice that its client has left. Clients that
// connect again after each timeout would fill the server with such sessions.
#pragma once

#include <chrono>
#include <cstdint>
#include <list>
#include <map>
#include <string>

#include "harness/base/scoped_fd.h"

namespace cleave {

/// The clients of a run share one. Probes and the clean-up do without, so they can always log in.
class AbandonedSessions {
 public:
  /// For each server. Those that Cleave starts take ten times as many connections.
  static constexpr int64_t kUsualLimit = 100;

  int64_t limit() const { return limit_; }
  void SetLimit(int64_t limit) { limit_ = limit; }
  /// Shuts down the socket of an unanswered login or statement, and keeps a duplicate. That shows
  /// when the server closes its end. Only TCP is counted.
  void Add(const std::string& server, int socket);
  /// Throws a definite StoreError while the server holds as many as the limit.
  void RequireRoom(const std::string& server);
  /// The same for a number that the server has told.
  void RequireFewerThanLimit(int64_t hanging) const;
  void Forget() { sessions_.clear(); }

 private:
  struct Session {
    ScopedFd socket;
    std::chrono::steady_clock::time_point abandoned;
  };

  int64_t limit_ = kUsualLimit;
  std::map<std::string, std::list<Session>> sessions_;
};

}  // namespace cleave
