// The tasks of a search in their order, for several threads. It also tells how far they have come.
#pragma once

#include <array>
#include <condition_variable>
#include <map>

#include "harness/controller/directory/workspace.h"

namespace cleave {

class Agenda {
 public:
  /// The order within a round. The first ones tell the most for each state.
  enum Phase : uint8_t {
    kPromises,
    kFailedSyncs,
    kOvertakes,  // a write reaches the disk before an earlier one to another file
    kLastFailedSyncs,
    kWholeLosses,
    kFailedWrites,
    kTornLives,  // each follows its tear at once
    kTears,
    kLives,
    kRecoveries,
    kStrictTears,
    kMoreFaults,
    kCreation,  // the points before the first line, once they have shown a finding
  };
  struct Turn {
    size_t round;
    Phase phase;
    auto operator<=>(const Turn& other) const = default;
  };
  /// Returns whether it came to its end.
  using Task = std::function<bool(Workspace&, Turn)>;

  struct Progress {
    bool first_round = false, complete = false;  // whether all their tasks came to their ends
    std::chrono::nanoseconds rest = {};          // that the other tasks would take in one thread
  };

  void Add(Turn turn, Task task);
  /// Returns when nothing is left to do, or after Stop. It skips the tasks that are not `wanted`.
  void Work(Workspace& workspace, const std::function<bool(Turn)>& wanted);
  void Stop();
  bool stopped() const { return stopped_; }
  Progress progress();

 private:
  struct Figures {
    uint64_t open = 0, begun = 0;
    std::chrono::nanoseconds took = {};
  };

  std::atomic<bool> stopped_ = false;
  std::mutex mutex_;  // for all below
  std::condition_variable changed_;
  std::multimap<Turn, Task> tasks_;
  size_t working_ = 0;
  size_t first_open_round_ = SIZE_MAX;  // of the tasks that did not come to their end
  std::array<Figures, kCreation + 1> phases_;
};

}  // namespace cleave
