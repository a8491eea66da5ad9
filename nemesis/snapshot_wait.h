// The wait of a schedule or a sequence for a node that needs a snapshot.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/run/asio.h"
#include "harness/run/target.h"

namespace cleave {

class SnapshotWait {
 public:
  /// `target` must outlive the run of `executor`.
  SnapshotWait(asio::any_io_executor executor, Target& target)
      : executor_(std::move(executor)), target_(&target) {}

  /// Whether the last answer says that this node needs a snapshot; "": that any does. It also asks
  /// the store again, unless it has just done so.
  bool Over(const std::string& node = "");
  /// Forgets the last answer, and the question that is open.
  void Restart() { answer_.reset(); }

 private:
  struct Answer {
    std::vector<std::string> behind;
    bool asking = false;
  };
  static asio::awaitable<void> Ask(Target& target, std::shared_ptr<Answer> answer);

  asio::any_io_executor executor_;
  Target* target_;
  std::shared_ptr<Answer> answer_;
};

}  // namespace cleave
