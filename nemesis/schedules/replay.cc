// The generator of a schedule's operations.
#include "harness/run/generators/generator_parts.h"
#include "nemesis/schedules/cues.h"
#include "nemesis/schedules/schedule.h"
#include "nemesis/schedules/start_time.h"

namespace cleave {
namespace {

constexpr int64_t kEventPoll = 5 * kMillisecond;
constexpr int64_t kGetReady = 20 * kMillisecond;  // to choose nodes, and to observe what ends

class Replay : public Generator {
 public:
  using Shared = std::shared_ptr<const std::vector<ScheduledFault>>;
  Replay(Shared faults, size_t next, int64_t start, Cues* cues)
      : faults_(std::move(faults)), next_(next), start_(start), cues_(cues) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step blocked;
    const bool over = next_ == faults_->size();
    if (over && (cues_ == nullptr || !cues_->Repeats())) return gen::Done();
    if (gen::Blocked(context, self, &blocked)) return blocked;
    if (over) return Replay(faults_, 0, cues_->effect(), cues_).Next(context, self);
    const ScheduledFault& fault = (*faults_)[next_];
    int64_t due = start_ + fault.at + (cues_ != nullptr ? cues_->postponed() : 0);
    if (fault.after) {
      const std::optional<int64_t> known = cues_->Due(context.time);
      if (!known) return gen::Pending(self, context.time + kEventPoll);
      if (cues_->over()) return gen::Done();
      due = *known;
    }
    Json value = fault.value;
    if (cues_ != nullptr) {
      cues_->BeginRound(start_);
      if (fault.served) {
        const std::optional<int64_t> known = cues_->service().Due(due, *fault.served, context.time);
        if (!known) return gen::Pending(self, context.time + kEventPoll);
        due = *known;
      }
      if (cues_->Postpones(fault.f, due, context.time)) {
        return gen::Pending(self, context.time + kEventPoll);
      }
      value = cues_->calls().Aimed(fault.f, std::move(value));
      cues_->Plan(due);
      due -= kGetReady;
    }
    return gen::Emit(context, MakeOp(fault.f, std::move(value)),
                     std::make_shared<Replay>(faults_, next_ + 1, start_, cues_), due);
  }

  GeneratorPtr Update(const Context&, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    if (cues_ == nullptr || event.op->kind != Op::Kind::kInvoke) return self;
    if (event.type == EventType::kInvoke) {
      cues_->Invoked(event.time);
    } else {
      cues_->Done();
    }
    return self;
  }

 private:
  Shared faults_;
  size_t next_;
  int64_t start_;
  Cues* cues_;
};

/// Ends once the run has made up for the schedule's waits, even if no step is left.
class MakingUp : public Generator {
 public:
  MakingUp(GeneratorPtr steps, int64_t limit, Cues* cues)
      : steps_(std::move(steps)), limit_(limit), cues_(cues) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step step = gen::Ask(steps_, context);  // This also brings the present wait up to date.
    const int64_t end = limit_ + cues_->service().waited();
    if (context.time >= end) return gen::Done();
    if (step.kind != Step::Kind::kOp || step.time >= end) {
      return gen::Pending(self, context.time + kEventPoll);
    }
    step.next = std::make_shared<MakingUp>(std::move(step.next), limit_, cues_);
    return step;
  }

  GeneratorPtr Update(const Context& context, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    gen::Tell(steps_, context, event);  // A Replay only tells the cues.
    return self;
  }

 private:
  GeneratorPtr steps_;
  int64_t limit_;
  Cues* cues_;
};

}  // namespace

GeneratorPtr ReplayGenerator(const Schedule& schedule, Cues* cues) {
  auto faults = std::make_shared<const std::vector<ScheduledFault>>(schedule.faults);
  return gen::Nemesis(FromStart([faults, cues](int64_t now) {
    if (cues != nullptr) cues->Begin(now);
    return std::make_shared<Replay>(faults, 0, now, cues);
  }));
}

GeneratorPtr ReplayOvertime(const Schedule& schedule, Cues* cues, int64_t now) {
  if (cues->service().waited() == 0) return nullptr;
  auto faults = std::make_shared<const std::vector<ScheduledFault>>(schedule.faults);
  auto rest = std::make_shared<Replay>(faults, cues->step(), cues->round_began(), cues);
  return std::make_shared<MakingUp>(std::move(rest), now, cues);
}

}  // namespace cleave
