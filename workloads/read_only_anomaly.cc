// read-only-anomaly: under snapshot isolation a transaction that only reads can see what no serial
// order explains, although the transactions that write have one (Fekete, O'Neil & O'Neil 2004). It
// takes three: T2 reads x and appends to y, T3 appends to x, and T1 sees T3's append and not T2's,
// which was made without knowing T3's.
#include <algorithm>

#include "workloads/built_in.h"
#include "workloads/recent_keys.h"
#include "workloads/transactions.h"

namespace cleave {
namespace {

constexpr int64_t kLists = 8;
constexpr int64_t kGroupsPerList = 6;

}  // namespace

Workload MakeReadOnlyAnomaly(const WorkloadOptions& options) {
  // A group shares so many lists: x, and several y, each of which is another chance.
  const int64_t lists = std::max<int64_t>(options.max_txn_length, 2);
  const int64_t at_once =
      std::max<int64_t>((options.key_count > 0 ? options.key_count : kLists) / lists, 1);
  const int64_t groups = options.ops_per_key > 0 ? options.ops_per_key : kGroupsPerList;
  const uint64_t seed = Random::For(options.seed, "read-only-anomaly").Next();
  Workload workload;
  workload.interface = "append";
  workload.functions = {"txn"};
  workload.generator = gen::Fn(seed, [=](int64_t n, Random& random) {
    const int64_t size = 2 * lists - 1, group = n / size, role = n % size;
    // Live sets of lists are taken in turn, and each is replaced after so many groups.
    const int64_t turn = group / at_once;
    const int64_t x = (turn / groups * at_once + group % at_once) * lists;
    Op op;
    op.f = "txn";
    op.value = Json::array();
    const auto read = [&](int64_t key) { op.value.push_back(MicroOp("r", key, nullptr)); };
    const auto append = [&](int64_t key) {
      op.value.push_back(MicroOp("append", key, turn % groups + 1));
    };
    if (role < lists - 1) {
      read(x);
      append(x + 1 + role);
    } else if (role == lists - 1) {
      append(x);
    } else {
      read(x);
      std::vector<int64_t> others;
      for (int64_t y = x + 1; y < x + lists; ++y) others.push_back(y);
      random.Shuffle(others);
      for (const int64_t y : others) read(y);
    }
    return op;
  });
  AddReadBack(options, ReadByTransactions(lists, at_once), &workload);
  AddLastWrites("append", &workload);
  workload.checkers = {"append", "stats", "availability", "vacuous"};
  workload.repeatable_reads = true;
  return workload;
}

}  // namespace cleave
