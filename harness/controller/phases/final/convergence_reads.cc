// Runs the stages of convergence_reads.h, and marks them in the history for the checkers.
#include "harness/controller/phases/final/convergence_reads.h"

#include "harness/base/format.h"
#include "harness/history/convergence.h"
#include "harness/run/target.h"

namespace cleave {

asio::awaitable<void> ChooseReplicas(const LastPhase& phase, const ServiceSurvey& survey) {
  if (!phase.workload.convergence) co_return;
  Target& target = phase.recovery.target;
  bool leader_only = target.Traits().leader.serves_alone == true;
  if (!leader_only && !survey.ReadsSideBySide()) {
    // In a store without a leader, the same responses mean that the other nodes are broken.
    const std::optional<std::string> leader = co_await target.Leader();
    leader_only = leader.has_value();
  }
  std::vector<bool> required;
  required.reserve(phase.nodes.size());
  for (const Node* node : phase.nodes) {
    const bool may_be_down = !target.MustRecover(*node) && !node->Running();
    required.push_back(!leader_only && !may_be_down && !phase.recovery.hopeless(*node));
  }
  phase.workload.convergence->Prepare(required, phase.table);
}

asio::awaitable<void> ReadOverdueKeys(const LastPhase& phase) {
  if (!phase.workload.convergence || *phase.recovery.give_up) co_return;
  GeneratorPtr reads = phase.workload.convergence->Overdue();
  if (!reads) co_return;
  phase.runner.Mark(kOverdueMark, Json::object());
  reads = gen::Clients(reads);
  co_await phase.runner.Run(reads);
}

void NoteUnreadReplicas(const LastPhase& phase, Recovery* recovery) {
  if (!phase.workload.convergence) return;
  for (size_t i = 0; i < phase.nodes.size(); ++i) {
    const auto [answered, missing] = phase.workload.convergence->ShareOf(i);
    if (answered && missing == 0) continue;
    Unchecked gap = {CheckEnding::kUnfinished, Format("the data of {}", phase.nodes[i]->name()),
                     "it answered no final read"};
    if (answered) {
      gap.cause = Format("it answered too few final reads of {} of the keys", missing);
    } else if (missing == 0) {
      gap.ending = CheckEnding::kDoesNotApply;
    } else {
      gap.cause += "; if followers refuse all reads, set \"leader_only\"";
    }
    recovery->LeaveOut(gap);
  }
}

asio::awaitable<bool> ReadAfterNextWrite(const LastPhase& phase) {
  if (!phase.workload.convergence || *phase.recovery.give_up) co_return false;
  GeneratorPtr operations = phase.workload.convergence->AfterNextWrite();
  if (!operations) co_return false;
  operations = gen::Clients(operations);
  co_await phase.runner.RunUnrecorded(operations, phase.workload.on_event);
  Json mark;
  mark["keys"] = phase.workload.convergence->CaughtUp();
  if (!mark["keys"].empty()) phase.runner.Mark(kCaughtUpMark, std::move(mark));
  co_return true;
}

}  // namespace cleave
