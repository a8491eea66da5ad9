// counter: half of the operations add a small number to a single counter, and half read it. At the
// end it is read on every node, which shows whether an acknowledged add was lost.
#include "workloads/built_in.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

constexpr int64_t kMostAdded = 5;

}  // namespace

Workload MakeCounter(const WorkloadOptions& options) {
  const uint64_t seed = Random::For(options.seed, "counter").Next();
  Workload workload;
  workload.interface = "counter";
  workload.functions = {"add", "read"};
  const int64_t most = options.adds_one ? 1 : kMostAdded;
  workload.generator = gen::Fn(seed, [most](int64_t, Random& random) {
    return random.Chance(0.5) ? MakeOp("read") : MakeOp("add", random.Between(1, most));
  });
  workload.final_generator =
      OnFewThreadsOfEachNode(options, FinalReadOfNode(options, MakeOp("read")));
  workload.write_again = [](int64_t) { return std::vector{MakeOp("add", 1)}; };
  workload.checkers = {"counter", "stats", "availability", "vacuous"};
  return workload;
}

}  // namespace cleave
