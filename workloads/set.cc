// set: clients add the elements 0, 1, 2, …, each once. Reads become rarer as the set grows (about
// 50 for every e-fold of its size), so that the history grows linearly although each read returns
// the whole set. At the end one client per node reads until it succeeds. An element that was
// acknowledged but is missing then is lost. A read of a large set keeps a node busy for seconds, so
// the final reads run one after another and have a long timeout.
#include <algorithm>

#include "workloads/built_in.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

constexpr double kReads = 50;
constexpr double kMostlyAdds = 0.1;  // share of reads at the start
constexpr int64_t kFinalRead = 30 * kSecond;
// After this time the next node's read begins, so that a node that does not answer does not block
// the others.
constexpr int64_t kPatience = 10 * kSecond;
// A follower may refuse for ever. The run asks again in further rounds if a node owes an answer.
constexpr int64_t kTriesOfNode = 8;

/// Threads are assigned to the nodes in turn, so each of the first `nodes` threads has a different
/// node.
GeneratorPtr FinalReadsByNode(const WorkloadOptions& options, const Op& read, int nodes) {
  std::vector<GeneratorPtr> reads;
  for (int32_t node = 0; node < nodes; ++node) {
    const auto on_node = [node](int32_t thread) { return thread == node; };
    const GeneratorPtr tries = FinalReadOfNode(options, read, kTriesOfNode);
    reads.push_back(gen::TimeLimit(kPatience, gen::OnThreads(on_node, tries)));
  }
  return gen::Sequence(std::move(reads));
}

}  // namespace

Workload MakeSet(const WorkloadOptions& options) {
  const uint64_t seed = Random::For(options.seed, "set").Next();
  const int nodes = std::min(options.nodes, options.concurrency);
  Workload workload;
  workload.interface = "set";
  workload.functions = {"add", "read"};
  workload.generator = gen::Fn(seed, [](int64_t n, Random& random) {
    Op op;
    op.f = "read";
    if (random.Chance(std::min(kMostlyAdds, kReads / static_cast<double>(n + 1)))) return op;
    op.f = "add";
    op.value = n;
    return op;
  });
  Op read = MakeOp("read");
  read.timeout = kFinalRead;
  workload.final_generator = FinalReadsByNode(options, read, nodes);
  workload.final_time = nodes * kPatience;
  workload.write_again = [](int64_t n) { return std::vector{MakeOp("add", n)}; };
  workload.checkers = {"set", "stats", "availability", "vacuous"};
  workload.repeatable_reads = true;
  return workload;
}

}  // namespace cleave
