// Tells which nodes are not ready yet and why, long before the test gives up on them.
#pragma once

#include <string>
#include <vector>

#include "harness/run/generator.h"
#include "harness/run/target.h"

namespace cleave {

class CrashWatch;

/// All times are nanoseconds since the test began.
class StartNotice {
 public:
  /// The test begins to wait until all nodes `verb`: "start" or "recover".
  void Begin(const Cluster& cluster, const char* verb, int64_t now);
  /// The nodes that the last probes have not found ready. None: the wait is over.
  void Waits(std::vector<Node*> nodes) { waiting_ = std::move(nodes); }
  std::vector<std::string> WaitingNames() const;
  /// Returns "" unless it is time to tell. The pauses between two notices double. A notice
  /// leaves out the log of a start that `crashes` saw fail, because the verdict quotes it.
  std::string Take(const Target& target, int64_t now, const CrashWatch* crashes = nullptr);
  /// Whether a terminal needs the notice too. Until a server has ended or the wait is long, the
  /// start may just be slow, and its progress line says enough.
  bool IsAlarming(int64_t now) const;
  /// "waiting for n1, n2"; "" if the wait is over.
  std::string InBrief() const;

  /// Waits for the first start, for `limit` at most. Throws with a node that is not ready by then.
  asio::awaitable<void> AwaitStart(Cluster& cluster, Target& target, int64_t limit,
                                   const bool* give_up);

 private:
  /// The others may only wait for the node whose probe fails.
  const Node& MostTelling(const Target& target) const;

  std::vector<Node*> waiting_;
  const char* verb_ = "";
  int64_t began_ = 0, next_ = 0;  // next_ counts from began_
};

}  // namespace cleave
