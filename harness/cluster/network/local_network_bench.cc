// How long a partition takes to apply.
#include <benchmark/benchmark.h>
#include <sched.h>

#include "harness/cluster/network/local_network.h"

namespace cleave {
namespace {

void PartitionInHalves(benchmark::State& state) {
  static const bool isolated = unshare(CLONE_NEWUSER | CLONE_NEWNET) == 0;
  if (!isolated) return state.SkipWithError("this machine has no user namespaces");
  const int nodes = static_cast<int>(state.range(0));
  LocalNetwork network(nodes);
  std::vector<Link> links;
  for (int a = 0; a < nodes / 2; ++a) {
    for (int b = nodes / 2; b < nodes; ++b) links.insert(links.end(), {{a, b}, {b, a}});
  }
  for (auto _ : state) network.Cut(links);
}
BENCHMARK(PartitionInHalves)->Arg(5)->Arg(25)->Iterations(200)->Unit(benchmark::kMicrosecond);

}  // namespace
}  // namespace cleave
