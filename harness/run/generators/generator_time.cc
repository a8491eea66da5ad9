// Combinators that limit other generators in time, or pace them.
#include "harness/run/generators/generator_parts.h"

namespace cleave::gen {
namespace {

// A paced generator that is late catches up by this much and no more. So it keeps its rate although
// timers are coarse, and no burst follows a stall.
constexpr int64_t kCatchUp = 20 * kMillisecond;

class Bounded : public Wrapper {
 public:
  Bounded(int64_t duration, int64_t cutoff, GeneratorPtr g)
      : Wrapper(std::move(g)), duration_(duration), cutoff_(cutoff) {}
  Step Next(const Context& context, const GeneratorPtr&) const override {
    if (context.time >= cutoff_) return Done();
    Step step = Ask(g_, context);
    if (step.kind == Step::Kind::kDone) return step;
    int64_t cutoff = cutoff_;
    if (step.kind == Step::Kind::kOp) {
      if (cutoff == INT64_MAX && duration_ < INT64_MAX - step.time) cutoff = step.time + duration_;
      if (step.time >= cutoff) return Done();
    } else {
      step.time = std::min(step.time, cutoff);
    }
    if (step.next) step.next = std::make_shared<Bounded>(duration_, cutoff, std::move(step.next));
    return step;
  }
  const GeneratorPtr& unbounded() const { return g_; }

 private:
  GeneratorPtr With(GeneratorPtr g) const override {
    return g ? std::make_shared<Bounded>(duration_, cutoff_, std::move(g)) : nullptr;
  }

  int64_t duration_;
  int64_t cutoff_;  // INT64_MAX until the first operation
};

class Paced : public Wrapper {
 public:
  // due: when the next operation may go; INT64_MIN before the first.
  Paced(Random random, bool exponential, int64_t interval, int64_t due, GeneratorPtr g)
      : Wrapper(std::move(g)),
        random_(random),
        exponential_(exponential),
        interval_(interval),
        due_(due) {}
  Step Next(const Context& context, const GeneratorPtr&) const override {
    Step step = Ask(g_, context);
    if (step.kind == Step::Kind::kDone) return step;
    if (step.kind == Step::Kind::kPending) {
      step.next = After(random_, due_, std::move(step.next));
      return step;
    }
    Random random = random_;
    int64_t due = due_ == INT64_MIN ? step.time : std::max(due_, step.time - kCatchUp);
    step.time = std::max(step.time, due);
    double gap = exponential_ ? random.Exponential(static_cast<double>(interval_)) : interval_;
    if (step.next) step.next = After(random, due + static_cast<int64_t>(gap), std::move(step.next));
    return step;
  }

 private:
  GeneratorPtr With(GeneratorPtr g) const override {
    return g ? After(random_, due_, std::move(g)) : nullptr;
  }
  GeneratorPtr After(const Random& random, int64_t due, GeneratorPtr g) const {
    return std::make_shared<Paced>(random, exponential_, interval_, due, std::move(g));
  }

  Random random_;
  bool exponential_;
  int64_t interval_, due_;
};

}  // namespace

GeneratorPtr TimeLimit(int64_t duration, GeneratorPtr g) {
  return std::make_shared<Bounded>(duration, INT64_MAX, std::move(g));
}

GeneratorPtr WithoutTimeLimit(GeneratorPtr g) {
  const auto* bounded = dynamic_cast<const Bounded*>(g.get());
  return bounded != nullptr ? bounded->unbounded() : std::move(g);
}

GeneratorPtr Stagger(uint64_t seed, int64_t mean, GeneratorPtr g) {
  return std::make_shared<Paced>(Random(seed), true, mean, INT64_MIN, std::move(g));
}

GeneratorPtr Delay(int64_t interval, GeneratorPtr g) {
  return std::make_shared<Paced>(Random(0), false, interval, INT64_MIN, std::move(g));
}

}  // namespace cleave::gen
