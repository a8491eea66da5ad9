// The generator of the operations that Cues plays. It is no pure value, because the steps wait for
// the store.
#include "harness/run/generators/generator_parts.h"
#include "nemesis/schedules/cues.h"
#include "nemesis/schedules/start_time.h"

namespace cleave {
namespace {

class Replay : public Generator {
 public:
  /// With a time `limit`, it ends once the run has made up for the schedule's waits, and not when
  /// no step is left.
  explicit Replay(Cues* cues, std::optional<int64_t> limit = {}) : cues_(cues), limit_(limit) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step step = Play(context, self);  // This also brings the present wait up to date.
    if (!limit_) return step;
    const int64_t end = *limit_ + cues_->waited();
    if (context.time >= end) return gen::Done();
    if (step.kind == Step::Kind::kOp && step.time < end) return step;
    return gen::Pending(self, context.time + Cues::kPoll);
  }

  GeneratorPtr Update(const Context&, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    if (cues_->guided() || event.op->kind != Op::Kind::kInvoke) return self;
    if (event.type != EventType::kInvoke) {
      cues_->Done();
    } else if (cues_->IsNext(event.op->f)) {
      cues_->Invoked(event.time);
    }
    return self;
  }

 private:
  Step Play(const Context& context, const GeneratorPtr& self) const {
    Step blocked;
    if (!cues_->over() && gen::Blocked(context, self, &blocked)) return blocked;
    auto [op, time] = cues_->Advance(context.time);
    if (op) return gen::Emit(context, std::move(*op), self, time);
    return cues_->over() ? gen::Done() : gen::Pending(self, time);
  }

  Cues* cues_;
  std::optional<int64_t> limit_;
};

}  // namespace

GeneratorPtr ReplayGenerator(Cues* cues) {
  if (cues->guided()) return gen::Nemesis(std::make_shared<Replay>(cues));
  return gen::Nemesis(FromStart([cues](int64_t now) {
    cues->Begin(now);
    return std::make_shared<Replay>(cues);
  }));
}

GeneratorPtr ReplayOvertime(Cues* cues, int64_t now) {
  return cues->waited() == 0 ? nullptr : std::make_shared<Replay>(cues, now);
}

}  // namespace cleave
