// A node's side of traps: it does the tasks of harness/run/faults/call_traps.h, and keeps traps and
// counts from one life of the server to the next.
#pragma once

#include <map>
#include <memory>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/points/board.h"
#include "harness/run/asio.h"

namespace cleave {

class NodeTraps {
 public:
  /// Throws std::system_error.
  NodeTraps(bool own_disk, bool only_logs);
  ~NodeTraps();
  NodeTraps(const NodeTraps&) = delete;
  NodeTraps& operator=(const NodeTraps&) = delete;

  static bool IsTask(const Json& task);
  /// `self` may outlive its node.
  static asio::awaitable<Json> Perform(std::shared_ptr<NodeTraps> self, Json task);

  /// A server is about to start. Returns the descriptor of the board, for its launcher.
  int BeginLife();
  /// Whether a trap has sprung, so that threads may wait in calls.
  bool Holds();
  /// Removes the traps that have sprung. Their hits stay until the nemesis removes them, too.
  void Release();

 private:
  using Points = std::map<std::string, std::pair<uint64_t, Json>>;  // the count, and the calls

  void Set(const std::string& id, Json trap);
  void ReadHits();
  Points AllPoints();

  const bool own_disk_;
  ScopedFd file_;
  CallBoard* board_;
  Json traps_ = Json::object(), hits_ = Json::object();
  uint32_t hits_version_ = 0, points_version_ = 0;
  Points earlier_;  // of the lives before this one
  Json points_;     // of this life
  int life_ = 0;
};

}  // namespace cleave
