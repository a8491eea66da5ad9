// Holds random faults and the steps of a schedule back until an application works again. Otherwise
// a restart could cure a worker that an earlier fault has stopped for good.
//
// A schedule's times are the user's choice, so only a step that ends a server waits. One that
// comes at an event, or is planned within a second of a healing, is meant as a race and does not.
#pragma once

#include <optional>

#include "harness/run/generator.h"
#include "nemesis/schedules/cues.h"
#include "nemesis/sequences/work_wait.h"

namespace cleave {

class WorkGate : public std::enable_shared_from_this<WorkGate> {
 public:
  /// For random faults. Once one has ended, the next waits up to `longest_fault` for the others.
  WorkGate(WorkRules rules, int64_t longest_fault)
      : rules_(std::move(rules)), longest_fault_(longest_fault) {}
  WorkGate(WorkRules rules, Cues* schedule) : rules_(std::move(rules)), schedule_(schedule) {}

  /// Takes each event, after the book.
  void Take(const Event& event);
  /// Adds the waits, and the kills that show whether an idle worker would work.
  GeneratorPtr Before(GeneratorPtr faults);

 private:
  class Gated;

  /// Whether a fault that is due must wait.
  bool Holds(const std::string& fault, const Json& nodes, int64_t now);
  void Look(int64_t now);

  const WorkRules rules_;
  const int64_t longest_fault_ = 0;
  Cues* const schedule_ = nullptr;
  std::optional<WorkWait> wait_;
  std::optional<Op> probe_;  // until it has completed
  int64_t looked_ = 0;
  int64_t healed_ = -1;        // the first healing since the last wait
  bool resumed_ = false;       // No fault has come since the last wait.
  bool struck_store_ = false;  // or a link, since the last wait
  bool has_stopped_ = false, ends_faults_ = false;
};

}  // namespace cleave
