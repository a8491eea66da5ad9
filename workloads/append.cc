// append: transactions over lists (Elle's list-append). A read returns all appends before it, in
// their order. Keys retire, so that lists stay short.
#include "workloads/built_in.h"
#include "workloads/transactions.h"

namespace cleave {

Workload MakeAppend(const WorkloadOptions& options) {
  Workload workload = TransactionWorkload(options, "append", "append");
  workload.checkers = {"append", "stats", "availability", "vacuous"};
  return workload;
}

}  // namespace cleave
