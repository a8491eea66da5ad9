// See read_back.h.
#include "workloads/read_back.h"

#include "harness/run/generators/generator_parts.h"
#include "workloads/final_sweep.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

/// One of so many operations reads an old key. More would take contention from the live keys.
constexpr int64_t kRevisitUsually = 50, kRevisitAfterFault = 10;
/// A fault is recent until the store has answered this many operations.
constexpr int64_t kAnswersAfterFault = 500;
constexpr int64_t kRecentGroups = 6;
constexpr int64_t kSweepTime = 120 * kSecond;

struct ReadBackState {
  FinalSweep sweep;
  bool revisit = true;
  uint64_t seed = 0;
  int64_t invoked = 0, alert = 0;  // alert: answers until the last fault is no longer recent
};
using SharedReadBack = std::shared_ptr<ReadBackState>;

/// Only Update changes the state, because the runner does not take every step that it asks for.
class Revisits : public gen::Wrapper {
 public:
  Revisits(SharedReadBack state, GeneratorPtr g)
      : Wrapper(std::move(g)), state_(std::move(state)) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    const int64_t old = state_->sweep.groups() - state_->sweep.how().live;
    const int64_t every = state_->alert > 0 ? kRevisitAfterFault : kRevisitUsually;
    if (state_->revisit && old > 0 && state_->invoked % every == 0 && !context.free.empty()) {
      Random random(state_->seed + static_cast<uint64_t>(state_->invoked));
      // A fault loses the newest writes most often.
      const bool recent = state_->alert > 0 && old > kRecentGroups && random.Chance(0.5);
      const int64_t group = random.Between(recent ? old - kRecentGroups : 0, old - 1);
      return gen::Emit(context, state_->sweep.Read(group), self);
    }
    Step step = gen::Ask(g_, context);
    step.next = With(std::move(step.next));
    return step;
  }

  GeneratorPtr Update(const Context& context, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    if (event.type == EventType::kInvoke) {
      ++state_->invoked;
      state_->sweep.Note(*event.op);
    }
    if (event.type == EventType::kOk) --state_->alert;
    return Wrapper::Update(context, event, self);
  }

 private:
  GeneratorPtr With(GeneratorPtr g) const override {
    return g ? std::make_shared<Revisits>(state_, std::move(g)) : nullptr;
  }

  SharedReadBack state_;
};

class SweepRound : public Generator {
 public:
  explicit SweepRound(SharedReadBack state) : state_(std::move(state)) { state_->sweep.Begin(); }

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    return state_->sweep.Next(context, self);
  }
  GeneratorPtr Update(const Context&, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    state_->sweep.Update(event);
    return self;
  }

 private:
  SharedReadBack state_;
};

}  // namespace

void AddReadBack(const WorkloadOptions& options, ReadBack how, Workload* workload) {
  const auto state = std::make_shared<ReadBackState>(
      ReadBackState{FinalSweep(options, std::move(how)), options.revisit,
                    Random::For(options.seed, "revisits").Next()});
  workload->generator = std::make_shared<Revisits>(state, workload->generator);
  workload->final_generator = Late([state] { return std::make_shared<SweepRound>(state); });
  workload->final_time = kSweepTime;
  workload->after_fault = [state] { state->alert = kAnswersAfterFault; };
  workload->coverage = [state] { return state->sweep.Coverage(); };
}

void WriteUsedKeys(std::function<Op(int64_t key, int64_t n)> write, Workload* workload) {
  workload->write_used_keys = [write = std::move(write), coverage = workload->coverage](int64_t n) {
    const int64_t keys = coverage().used, newest = std::min(keys, kMostKeysWrittenAgain / 5);
    const int64_t old = keys - newest, sample = std::min(old, kMostKeysWrittenAgain - newest);
    std::vector<Op> ops;
    for (int64_t i = 1; i <= newest; ++i) ops.push_back(write(keys - i, n++));
    for (int64_t i = 0; i < sample; ++i) ops.push_back(write(i * old / sample, n++));
    return ops;
  };
}

}  // namespace cleave
