// The generator of a schedule's operations.
#include "harness/run/generators/generator_parts.h"
#include "nemesis/cues.h"
#include "nemesis/schedule.h"
#include "nemesis/start_time.h"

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

}  // namespace

GeneratorPtr ReplayGenerator(const Schedule& schedule, Cues* cues) {
  auto faults = std::make_shared<const std::vector<ScheduledFault>>(schedule.faults);
  return gen::Nemesis(FromStart([faults, cues](int64_t now) {
    if (cues != nullptr) cues->Begin(now);
    return std::make_shared<Replay>(faults, 0, now, cues);
  }));
}

}  // namespace cleave
