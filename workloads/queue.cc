// queue: clients enqueue the elements 0, 1, 2, …, each once, and dequeue them. There are three
// enqueues for two dequeues, so that the queue always contains elements that could be lost. At the
// end one client drains the queue. If the target has no drain, all clients dequeue until nothing
// comes out. An element that was acknowledged but never dequeued is lost.
#include "harness/run/generators/generator_parts.h"
#include "workloads/built_in.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

constexpr double kEnqueues = 0.6;
constexpr int64_t kDrainTime = 30 * kSecond;

/// One thread dequeues until a dequeue brings nothing.
class DequeueAll : public Generator {
 public:
  Step Next(const Context& context, const GeneratorPtr& self) const override {
    Step blocked;
    if (gen::Blocked(context, self, &blocked)) return blocked;
    return gen::Emit(context, MakeOp("dequeue"), self, 0);
  }
  GeneratorPtr Update(const Context&, const GeneratorEvent& event,
                      const GeneratorPtr& self) const override {
    const bool goes_on = event.type == EventType::kInvoke || event.type == EventType::kOk;
    return goes_on ? self : nullptr;
  }
};

GeneratorPtr Drain() {
  Op drain = MakeOp("drain");
  drain.timeout = kDrainTime;
  return UntilOkWithin(std::move(drain));
}

}  // namespace

Workload MakeQueue(const WorkloadOptions& options) {
  const uint64_t seed = Random::For(options.seed, "queue").Next();
  Workload workload;
  workload.interface = "queue";
  workload.functions = {"enqueue", "dequeue"};
  const bool has_drain = !options.Misses("drain");
  if (has_drain) workload.functions.emplace_back("drain");
  workload.generator = gen::Fn(seed, [](int64_t n, Random& random) {
    return random.Chance(kEnqueues) ? MakeOp("enqueue", n) : MakeOp("dequeue");
  });
  workload.final_generator = has_drain ? Drain() : gen::EachThread(std::make_shared<DequeueAll>());
  workload.write_again = [](int64_t n) {
    return std::vector{MakeOp("enqueue", n), MakeOp("dequeue")};
  };
  workload.checkers = {"total-queue", "stats", "availability", "vacuous"};
  return workload;
}

}  // namespace cleave
