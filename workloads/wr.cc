// wr: transactions over registers (Elle's rw-register). A read returns only the last value, so the
// checker has to consider every order of the versions.
#include "workloads/built_in.h"
#include "workloads/transactions.h"

namespace cleave {

Workload MakeWr(const WorkloadOptions& options) {
  Workload workload = TransactionWorkload(options, "wr", "w");
  workload.checkers = {"rw-register", "stats", "availability", "vacuous"};
  return workload;
}

}  // namespace cleave
