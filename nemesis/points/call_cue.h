// Lets any fault of a schedule wait for a system call. Once the call is done, the node's files
// stand still until the fault is in force.
#pragma once

#include <memory>

#include "nemesis/points/trap_set.h"
#include "nemesis/schedules/cue.h"

namespace cleave {

class CallCue {
 public:
  CallCue(asio::any_io_executor executor, Cluster& cluster)
      : executor_(std::move(executor)), cluster_(cluster) {}

  /// Counts calls from now on, on this node or on all. `cue` is nullptr if no fault waits.
  void Await(const Cue* cue, const std::string& node);
  bool Happened();
  /// The parameters of the fault that has waited. Without nodes, it strikes that of the call.
  Json Aimed(const std::string& f, Json parameters) const;

  /// That fault is invoked now, so the node waits for it.
  void Invoked();
  /// What the fault that was invoked last has waited for, with its node; nothing if not for a call.
  const std::optional<Cue>& met() const { return met_; }
  /// Adds the place to that fault's evidence.
  void Explain(const std::string& fault, Json* evidence) const;
  /// The fault is in force, so the node goes on.
  void Release();

 private:
  const asio::any_io_executor executor_;
  Cluster& cluster_;
  std::optional<Cue> cue_, met_;
  std::unique_ptr<TrapSet> awaited_, held_;
};

}  // namespace cleave
