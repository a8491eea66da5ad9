// Follows the events of a run to see which nodes serve their clients, and which a fault has taken
// away. It needs no help from the store. Times are nanoseconds since the run began.
#pragma once

#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "harness/history/event.h"
#include "harness/run/fault.h"

namespace cleave {

class ServiceWatch {
 public:
  /// When the newest operations were invoked that succeeded; -1: none has. A late answer to an old
  /// request says nothing about the present.
  struct Service {
    int64_t answered = -1;  // of the node's clients
    int64_t wrote = -1;     // of the writes that the node itself acknowledged
  };

  /// `faults` must outlive it.
  explicit ServiceWatch(std::span<const FaultInfo> faults) : faults_(faults) {}

  void Take(const Event& event);

  /// The nodes that have clients.
  const std::map<std::string, Service>& nodes() const { return nodes_; }
  /// Whether an active fault has cut the node off, paused it or ended its server.
  bool Away(const std::string& node) const;
  /// Whether a fault that silences nodes is active.
  bool Silence() const;
  bool Has(const std::string& fault, unsigned any_trait) const;

 private:
  struct Call {
    int64_t time = 0;
    Service* node = nullptr;
  };
  void TakeFault(const Event& event);

  std::span<const FaultInfo> faults_;
  std::map<std::string, Service> nodes_;
  std::unordered_map<int64_t, Call> open_;                    // by process
  std::map<std::pair<std::string, std::string>, Json> away_;  // by fault and FaultOperation::which
};

}  // namespace cleave
