// The functions that make the built-in workloads. The head of its file says what a workload does,
// and registry.cc has its row.
#pragma once

#include <vector>

#include "harness/run/workload.h"
#include "workloads/types/sql/statements.h"

namespace cleave {

Workload MakeRegister(const WorkloadOptions& options);
/// Replaces its operations by those for a store that promises eventual consistency.
void MakeConflicts(const WorkloadOptions& options, Workload* workload);
/// These two have only one kind of cas: from null, or from a value. Their reads may lag.
Workload MakeRegisterCreate(const WorkloadOptions& options);
Workload MakeRegisterCas(const WorkloadOptions& options);

Workload MakeFolder(const WorkloadOptions& options);
Workload MakeSet(const WorkloadOptions& options);
Workload MakeAppend(const WorkloadOptions& options);
Workload MakeWr(const WorkloadOptions& options);
Workload MakeBank(const WorkloadOptions& options);
Workload MakeLongFork(const WorkloadOptions& options);
Workload MakeG2(const WorkloadOptions& options);
Workload MakeReadOnlyAnomaly(const WorkloadOptions& options);
Workload MakeCounter(const WorkloadOptions& options);
Workload MakeQueue(const WorkloadOptions& options);
/// It is also the name of its checker.
inline constexpr char kJobsWorkload[] = "jobs";
/// The effect by which a worker has run a job.
inline constexpr char kRunOfJob[] = "dequeue";
inline constexpr int64_t kKeysOfJobs = 3;
Workload MakeJobs(const WorkloadOptions& options);
Op JobNumbered(int64_t number, int64_t keys = kKeysOfJobs);
Workload MakeLog(const WorkloadOptions& options);
Workload MakeLogTransactions(const WorkloadOptions& options);
Workload MakeLogGroup(const WorkloadOptions& options);
/// If a target has this setting, it says how many transactions of these two abort on purpose.
inline constexpr char kAbortPercent[] = "abort_percent";

Workload MakeLock(const WorkloadOptions& options);
/// Clients end with a commit, which releases the lock and fails if it is no longer held.
Workload MakeFencedLock(const WorkloadOptions& options);

Workload MakeComments(const WorkloadOptions& options);
Workload MakeSequential(const WorkloadOptions& options);
Workload MakeMonotonic(const WorkloadOptions& options);
Workload MakeUniqueIds(const WorkloadOptions& options);

Workload MakeMvcc(const WorkloadOptions& options);
Workload MakeMvccNoCompaction(const WorkloadOptions& options);
Workload MakeMvccOldReads(const WorkloadOptions& options);

Workload MakeRows(const WorkloadOptions& options);
/// The same, and the tables change, too.
Workload MakeRowsDdl(const WorkloadOptions& options);

Workload MakeSql(const WorkloadOptions& options);
Workload SqlWithFeatures(const WorkloadOptions& options, predicates::FeatureChoice choice);

/// Plays script i on table i + 1, and ends after the last one. No script may have more
/// transactions than the run has threads.
Workload SqlOfScripts(std::vector<predicates::Script> scripts);

}  // namespace cleave
