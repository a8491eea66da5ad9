// bank: half of the operations transfer a small amount from one account to another, and half read
// all accounts (Jepsen's jepsen.tests.bank). The sum of all balances must never change, and no
// balance may become negative.
#include "workloads/types/bank.h"

#include "workloads/built_in.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

constexpr int64_t kMostMoved = 5;

Op Balances() {
  Op op;
  op.f = "read";
  return op;
}

Op Transfer(Random& random, int64_t most) {
  const int64_t from = random.Between(0, kBankAccounts - 1);
  const int64_t to = (from + random.Between(1, kBankAccounts - 1)) % kBankAccounts;
  return MakeOp("transfer", {{"from", from}, {"to", to}, {"amount", random.Between(1, most)}});
}

}  // namespace

Workload MakeBank(const WorkloadOptions& options) {
  Workload workload;
  workload.interface = "bank";
  workload.functions = {"transfer", "read"};
  const uint64_t seed = Random::For(options.seed, "bank").Next();
  workload.generator = gen::Fn(seed, [](int64_t, Random& random) {
    return random.Chance(0.5) ? Balances() : Transfer(random, kMostMoved);
  });
  workload.final_generator = OnFewThreadsOfEachNode(options, FinalReadOfNode(options, Balances()));
  workload.write_again = [seed](int64_t n) {
    Random random(seed + static_cast<uint64_t>(n));  // an account may be empty
    return std::vector{Transfer(random, 1)};
  };
  workload.write_used_keys = [](int64_t) {
    std::vector<Op> ops;
    for (int64_t from = 0; from < kBankAccounts; ++from) {
      const int64_t to = (from + 1) % kBankAccounts;
      ops.push_back(MakeOp("transfer", {{"from", from}, {"to", to}, {"amount", 1}}));
    }
    return ops;
  };
  workload.checkers = {"bank", "stats", "availability", "vacuous"};
  return workload;
}

}  // namespace cleave
