// Lets a run go on if Cleave's own choices would make it vacuous: a fault was too weak, came while
// its node was down, or never got its turn. Overtime heals everything, waits until the store
// serves, and starts each such fault alone. Each attempt is longer and has another shape.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/generator.h"
#include "nemesis/overtime/run_so_far.h"

namespace cleave {

/// Times are nanoseconds. The functions are asked only during overtime.
struct OvertimeStage {
  std::vector<std::string> named = {};    // each of these faults must take effect
  std::vector<std::string> package = {};  // and one of these
  int64_t rest = 0;                       // that the store gets between two faults
  int64_t patience = 0;                   // for a store that does not serve
  bool final_reads = false;               // they will show what became of the last fault
  /// The parameters from which a start may choose.
  std::function<std::vector<Json>(const std::string& fault)> shapes = {};
  /// Whether an action or a fault at a point is still at work; nothing for other faults.
  std::function<std::optional<bool>(const std::string& fault)> busy = {};
  std::function<std::vector<Op>()> heal = {};  // see NemesisDriver::HealOps
  std::function<bool()> all_running = {};      // the servers
};

class Overtime {
 public:
  explicit Overtime(OvertimeStage stage) : stage_(std::move(stage)) {}

  /// Takes every event of the run.
  void Take(const Event& event);
  /// The nemesis's generator from now on; nullptr if the run has tested enough. It refers to this
  /// object.
  GeneratorPtr Begin(int64_t now);
  /// For the user: how long the run went on, and why. "" if that is not worth a line.
  std::string Words() const;

 private:
  class Faults;

  /// The fault to try next; "" if none is left.
  std::string Wanted() const;
  bool LacksWork(int64_t now) const;
  /// Sets `op_` or `done_`, or waits.
  void Advance(int64_t now);
  void Attempt(const std::string& fault);
  bool AttemptIsOver(int64_t now) const;

  const OvertimeStage stage_;
  RunSoFar run_;
  std::optional<Op> op_;                 // until it has completed
  std::string trying_;                   // the fault that is active for an attempt
  std::map<std::string, int> attempts_;  // by fault
  int64_t began_ = 0, now_ = 0, since_ = 0, serving_since_ = -1;  // since_: the last operation
  bool done_ = false;
};

}  // namespace cleave
