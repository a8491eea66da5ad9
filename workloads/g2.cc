// g2: each key gets two inserts at about the same time, [a, null] and [null, b] (Jepsen's
// jepsen.tests.adya). Each transaction reads whether one of the two rows exists, and inserts its
// own row if not. Only one of them may commit. If both do, each has read what the other then
// changed (Adya's G2). Row numbers are unique across all keys.
#include "workloads/built_in.h"
#include "workloads/read_back.h"
#include "workloads/recent_keys.h"

namespace cleave {

Workload MakeG2(const WorkloadOptions& options) {
  const uint64_t seed = Random::For(options.seed, "g2").Next();
  Workload workload;
  workload.interface = "g2";
  workload.functions = {"insert"};
  workload.generator = gen::Fn(seed, [seed](int64_t n, Random&) {
    const int64_t key = n / 2;
    const bool first_is_a = Random(seed + static_cast<uint64_t>(key)).Chance(0.5);
    Op op;
    op.f = "insert";
    op.key = KeyName(key);
    op.value = Json::array({nullptr, nullptr});
    op.value[(n % 2 == 0) == first_is_a ? 0 : 1] = n + 1;
    return op;
  });
  // The data type has no read. But another insert succeeds only if the key's row is gone.
  const auto again = [](int64_t key, int64_t n) {
    constexpr int64_t kFirstRow = 1'000'000'000;  // above those of the pairs
    return MakeOp("insert", Json::array({kFirstRow + n, nullptr}), KeyName(key));
  };
  AddReadBack(options, {.live = options.concurrency, .read = again, .by_refusal = true}, &workload);
  workload.write_again = [](int64_t n) {
    return std::vector{MakeOp("insert", Json::array({n + 1, nullptr}), KeyName(n))};
  };
  WriteUsedKeys(again, &workload);
  workload.checkers = {"g2", "stats", "availability", "vacuous"};
  return workload;
}

}  // namespace cleave
