// Keeps a client of each node out of the trap that a partition or a pause sets. Within
// milliseconds every client has sent a write that hangs, and nobody sees the election or asks the
// old leader. So when such a fault begins, the last client of each node only repeats the newest
// read, with a short timeout. That loses nothing, because an unanswered read has no effect. The
// client returns to the workload when its node serves again.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/record/request/test_options.h"
#include "harness/run/generator.h"
#include "harness/run/live/service_watch.h"

namespace cleave {

class SpareClients {
 public:
  /// `nodes` has the node of each thread. A node with a single client has none to spare.
  SpareClients(const TestOptions& options, const std::vector<std::string>& nodes,
               std::span<const FaultInfo> faults);

  /// Gets every invocation and completion, before the generator does.
  void Take(const Event& event);
  /// The paced generator of the clients, with the reads of the spare ones. This object must outlive
  /// it.
  GeneratorPtr Around(GeneratorPtr clients);

 private:
  class Asking;
  struct Spare {
    int32_t thread = 0;
    std::string node;
    int64_t due = 0;        // of its next read
    int64_t answered = -1;  // `reads_` when its last read succeeded
  };
  bool Holds(const Spare& spare) const;
  void Note(const GeneratorEvent& event);

  int64_t gap_, patience_;  // nanoseconds between two reads, and for each
  std::vector<Spare> spares_;
  ServiceWatch watch_;
  bool striking_ = false;  // a fault is being injected, and its nodes are not known yet
  int64_t struck_ = 0;     // when the last one was
  std::optional<Op> read_;
  int64_t reads_ = 0;  // of the workload
};

}  // namespace cleave
