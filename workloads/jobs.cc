// jobs: clients enqueue the jobs 0, 1, 2, …, each once and on one of a few keys. What the workers
// then do comes from their logs: see "effects" in docs/reference/stacks.md.
#include "workloads/built_in.h"
#include "workloads/recent_keys.h"

namespace cleave {

Op JobNumbered(int64_t number, int64_t keys) {
  return MakeOp("enqueue", number, KeyName(number % keys));
}

Workload MakeJobs(const WorkloadOptions& options) {
  const int64_t keys = options.key_count > 0 ? options.key_count : kKeysOfJobs;
  Workload workload;
  workload.interface = "queue";
  workload.checkers = {kJobsWorkload, "stats", "availability", "vacuous"};
  if (options.Misses("enqueue")) {
    workload.generator = gen::Cycle(gen::Sleep(kSecond / 10));
    workload.why_no_writes = "the workers have no client";
    return workload;
  }
  workload.functions = {"enqueue"};
  workload.generator = gen::Fn(0, [keys](int64_t n, Random&) { return JobNumbered(n, keys); });
  workload.write_again = [keys](int64_t n) { return std::vector{JobNumbered(n, keys)}; };
  workload.form = DataForm::kNone;
  return workload;
}

}  // namespace cleave
