// See calm.h.
#include "nemesis/calm.h"

#include <algorithm>

#include "harness/history/faults/requested_fault.h"
#include "harness/run/generators/generator_parts.h"

namespace cleave {
namespace {

constexpr int64_t kCalmPoll = 5 * kMillisecond;

struct Phases {
  int64_t unrest = 0, calm = 0;  // how long they last
  int64_t unrest_ends = 0;       // when the current one does
  int64_t last_stop = 0;
  int active = 0;  // faults
};

class CalmPhases : public Generator {
 public:
  CalmPhases(const Phases& phases, GeneratorPtr g) : phases_(phases), g_(std::move(g)) {}

  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step step = gen::Ask(g_, context);
    if (step.kind == Step::Kind::kDone) return step;
    Phases phases = phases_;
    const auto operation = FaultOperation::Parse(step.op.f);
    if (step.kind == Step::Kind::kOp && operation) {
      if (!operation->starts) {
        phases.last_stop = step.time;
      } else if (step.time >= phases.unrest_ends) {
        const int64_t quiet = std::max(phases.unrest_ends, phases.last_stop);
        const bool begins = phases.unrest_ends == 0;
        const bool waits = phases.active > 0 || step.time < quiet + phases.calm;
        if (waits && !begins) return gen::Pending(self, context.time + kCalmPoll);
        phases.unrest_ends = step.time + phases.unrest;
      }
      phases.active += operation->starts ? 1 : -1;
    }
    step.next = std::make_shared<CalmPhases>(phases, std::move(step.next));
    return step;
  }

  GeneratorPtr Update(const Context& context, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    GeneratorPtr g = gen::Tell(g_, context, event);
    return g == g_ ? self : std::make_shared<CalmPhases>(phases_, std::move(g));
  }

 private:
  Phases phases_;
  GeneratorPtr g_;
};

}  // namespace

GeneratorPtr WithCalm(int64_t unrest, int64_t calm, GeneratorPtr nemesis) {
  return std::make_shared<CalmPhases>(Phases{unrest, calm}, std::move(nemesis));
}

}  // namespace cleave
