// See uneven_load.h.
#include "harness/run/load/uneven_load.h"

#include "harness/run/generators/generator_parts.h"

namespace cleave {
namespace {

class BallastFirst : public gen::Wrapper {
 public:
  struct State {
    int64_t left, limit, cutoff;  // the cutoff is INT64_MAX until the first operation
    GeneratorPtr* rest;
  };
  BallastFirst(State state, GeneratorPtr g) : Wrapper(std::move(g)), state_(state) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    if (g_ && state_.left > 0 && context.time < state_.cutoff) {
      Step step = gen::Ask(g_, context);
      State state = state_;
      if (step.kind == Step::Kind::kOp) {
        --state.left;
        if (state.cutoff == INT64_MAX && state.limit > 0) state.cutoff = step.time + state.limit;
      }
      step.next = std::make_shared<BallastFirst>(state, std::move(step.next));
      if (step.kind != Step::Kind::kDone) return step;
    }
    // The workload must hear of every completion before the main phase takes it over.
    if (context.free.size() < context.threads.size()) return gen::Pending(self);
    *state_.rest = g_;
    return gen::Done();
  }

 private:
  GeneratorPtr With(GeneratorPtr g) const override {
    return std::make_shared<BallastFirst>(state_, std::move(g));
  }

  State state_;
};

class Bursting : public gen::Wrapper {
 public:
  struct State {
    Random random;
    int64_t mean, count;
    int64_t left = 0;                  // operations of the present burst
    int64_t due = 0, next_burst = -1;  // times; -1: the calm has not begun
  };
  Bursting(const State& state, GeneratorPtr g) : Wrapper(std::move(g)), state_(state) {}

  Step Next(const Context& context, const GeneratorPtr&) const override {
    Step step = gen::Ask(g_, context);
    State state = state_;
    if (step.kind == Step::Kind::kOp) step.time = Advance(step.time, &state);
    if (step.next) step.next = std::make_shared<Bursting>(state, std::move(step.next));
    return step;
  }

 private:
  /// When an operation may go that could go at `time`.
  static int64_t Advance(int64_t time, State* state) {
    constexpr int64_t kShortestCalm = kSecond, kLongestCalm = 5 * kSecond;
    constexpr int64_t kLateness = 20 * kMillisecond;  // is made up for, because timers are coarse
    if (state->left == 0) {
      if (state->next_burst < 0) {
        state->next_burst = time + state->random.Between(kShortestCalm, kLongestCalm);
        state->due = time;
      }
      const int64_t due = std::max(state->due, time - kLateness);
      time = std::max(time, std::min(due, state->next_burst));
      const double gap = state->random.Exponential(static_cast<double>(state->mean));
      state->due = due + static_cast<int64_t>(gap);
      if (due < state->next_burst) return time;
      state->left = state->count;
      state->next_burst = -1;
    }
    --state->left;
    return time;
  }

  GeneratorPtr With(GeneratorPtr g) const override {
    return g ? std::make_shared<Bursting>(state_, std::move(g)) : nullptr;
  }

  State state_;
};

}  // namespace

GeneratorPtr BallastOf(const TestOptions& options, GeneratorPtr* workload) {
  if (options.ballast == 0) return nullptr;
  const BallastFirst::State state = {options.ballast, options.time_limit, INT64_MAX, workload};
  return gen::Clients(std::make_shared<BallastFirst>(state, *workload));
}

GeneratorPtr WithBursts(uint64_t seed, int64_t mean, int64_t count, GeneratorPtr g) {
  return std::make_shared<Bursting>(Bursting::State{Random(seed), mean, count}, std::move(g));
}

}  // namespace cleave
