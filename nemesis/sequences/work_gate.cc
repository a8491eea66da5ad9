// See work_gate.h.
#include "nemesis/sequences/work_gate.h"

#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/run/generators/generator_parts.h"
#include "nemesis/registry.h"

namespace cleave {

/// The waits depend on the application, so this is no pure value.
class WorkGate::Gated : public Generator {
 public:
  Gated(std::shared_ptr<WorkGate> gate, GeneratorPtr faults)
      : gate_(std::move(gate)), faults_(std::move(faults)) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    constexpr int64_t kBetweenLooks = 10 * kMillisecond;
    if (Step blocked; gen::Blocked(context, self, &blocked)) return blocked;
    if (gate_->wait_ && !gate_->probe_) gate_->Look(context.time);
    if (gate_->probe_) return gen::Emit(context, *gate_->probe_, self);
    if (gate_->ends_faults_) return gen::Done();
    if (gate_->wait_) return gen::Pending(self, context.time + kBetweenLooks);

    Step step = gen::Ask(faults_, context);
    if (step.kind == Step::Kind::kDone) return step;
    const auto operation = FaultOperation::Parse(step.op.f);
    if (step.kind == Step::Kind::kOp && operation && operation->starts) {
      if (step.time > context.time) return gen::Pending(self, step.time);
      if (gate_->Holds(operation->fault, ListAt(step.op.value, "nodes"), context.time)) {
        return gen::Pending(self, context.time + kBetweenLooks);
      }
    }
    step.next = std::make_shared<Gated>(gate_, std::move(step.next));
    return step;
  }

  GeneratorPtr Update(const Context& context, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    if (!gate_->wait_) return std::make_shared<Gated>(gate_, gen::Tell(faults_, context, event));
    if (event.type != EventType::kInvoke) gate_->probe_.reset();
    return self;
  }

 private:
  const std::shared_ptr<WorkGate> gate_;
  const GeneratorPtr faults_;
};

GeneratorPtr WorkGate::Before(GeneratorPtr faults) {
  if (faults == nullptr) return nullptr;
  return gen::Nemesis(std::make_shared<Gated>(shared_from_this(), std::move(faults)));
}

void WorkGate::Take(const Event& event) {
  if (event.process != kNemesis || event.type == EventType::kInvoke || wait_) return;
  const auto operation = FaultOperation::Parse(event.f);
  if (!operation) return;
  resumed_ = false;
  if (!operation->starts) {
    if (healed_ < 0) healed_ = event.time;
    return;
  }
  const Json& nodes = ListAt(event.value, "nodes");
  const auto is_worker = [this](const Json& node) { return rules_.book->IsWorker(node); };
  struck_store_ = struck_store_ || nodes.empty() || !std::ranges::all_of(nodes, is_worker);
}

bool WorkGate::Holds(const std::string& fault, const Json& nodes, int64_t now) {
  const WorkBook& book = *rules_.book;
  // A node without effects may be a worker that starts more slowly than the first one.
  const bool may_start = schedule_ == nullptr && book.last_fault() < 0 &&
                         now - book.calm_since() < 3 * book.first_effect();
  const auto is_worker = [&book](const Json& node) { return book.IsWorker(node); };
  if (may_start && !std::ranges::all_of(nodes, is_worker)) return true;
  if (resumed_ || has_stopped_) return false;
  if (!book.calm()) return healed_ >= 0 && now - healed_ < longest_fault_;
  if (schedule_ != nullptr) {
    const int64_t gap = schedule_->FixedGap().value_or(now - book.calm_since());
    const bool is_race = (gap >= 0 && gap < kSecond) || schedule_->AwaitsEvent();
    const FaultInfo* const row = FindFault(fault);
    if (healed_ < 0 || is_race || row == nullptr || !row->Has(kEndsServers)) return false;
  }
  // A job that a store's fault has stranded must run before a worker's restart can bring it back.
  wait_.emplace(rules_, struck_store_ ? WorkWait::kOldJobs : WorkWait::kWorkers);
  looked_ = now;
  Look(now);
  return true;
}

void WorkGate::Look(int64_t now) {
  const int64_t waited = now - std::exchange(looked_, now);
  if (schedule_ != nullptr) schedule_->Delay(waited);
  const WorkWait::Advice advice = wait_->Look(now);
  if (advice == WorkWait::kTakeAway) {
    probe_ = MakeOp(FaultOperation{true, "kill"}.name(), {{"nodes", wait_->away()}});
  } else if (advice == WorkWait::kBringBack) {
    probe_ = MakeOp(FaultOperation{false, "kill"}.name());
  } else if (advice != WorkWait::kWait) {
    has_stopped_ = advice == WorkWait::kStopped;
    // Also with --keep-going, a kill that is still in force ends only with the main phase.
    ends_faults_ = has_stopped_ && (!rules_.goes_on || !wait_->away().empty());
    wait_.reset();
    resumed_ = true;
    struck_store_ = false;
    healed_ = -1;
  }
}

}  // namespace cleave
