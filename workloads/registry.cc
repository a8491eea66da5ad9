// The table of workloads.
#include "workloads/registry.h"

#include "workloads/built_in.h"

namespace cleave {

std::span<const WorkloadInfo> Workloads() {
  constexpr double kBroad = 10;  // Such a workload sees most anomalies that the narrow ones see.
  static const WorkloadInfo kWorkloads[] = {
      // Users judge its runs again by weaker levels, which deletes would prevent.
      {.name = "register",
       .summary = "read, write and cas over independent keys",
       .make = MakeRegister,
       .search = {.weight = kBroad, .quick = true, .keyed = true},
       .on_request = {"delete"},
       .spills = true},
      {"set", "adds of unique elements, occasional reads, final reads", MakeSet,
       WorkloadTraits{.weight = kBroad, .keeps_writes = true, .quick = true}},
      {"append", "transactions that append to and read lists", MakeAppend,
       WorkloadTraits{.weight = kBroad, .keeps_writes = true, .quick = true, .keyed = true}},
      {"wr", "transactions that write and read registers", MakeWr,
       WorkloadTraits{.weight = kBroad, .keyed = true}},
      {"bank", "transfers between accounts, reads of all of them", MakeBank},
      {"long-fork", "transactions that write one key, and reads of a group of keys", MakeLongFork},
      {"g2", "pairs of inserts, of which only one may succeed", MakeG2},
      {"read-only-anomaly",
       "groups of transactions that write, and of others that only read, on lists",
       MakeReadOnlyAnomaly},
      {"sql", "SQL with predicates, deletes, indexes and savepoints, on ever new tables", MakeSql,
       WorkloadTraits{.weight = kBroad, .needs_no_faults = true}},
      {"counter", "adds to a counter and reads of it", MakeCounter},
      {"queue", "enqueues and dequeues of unique elements, a final drain", MakeQueue},
      {kJobsWorkload, "clients submit jobs, and the workers' logs show their runs and locks",
       MakeJobs},
      {"log", "sends to append-only logs, polls from offsets, final polls of every node", MakeLog},
      {"log-txn", "like log, but transactions send, and some of them abort", MakeLogTransactions},
      {"log-group", "like log-txn, but they also consume, in a group whose members come and go",
       MakeLogGroup},
      {"lock", "clients acquire a lock, hold it for a while and release it", MakeLock},
      {"lock-fenced", "like lock, but ends with a commit that fails if the lock is lost",
       MakeFencedLock},
      {"rows", "writes to the tables of a shop, which a migration copies; final scans", MakeRows},
      {"rows-ddl", "like rows, but columns and indexes come and go meanwhile", MakeRowsDdl},
      {"comments", "writes of single keys, and transactions that read all of a group",
       MakeComments},
      {"sequential", "a client writes keys in one order, and others read them in reverse",
       MakeSequential},
      {"monotonic", "adds of the greatest value plus one, each with the store's timestamp",
       MakeMonotonic},
      {"unique-ids", "the store generates identifiers", MakeUniqueIds},
      {.name = "register-delete",
       .summary = "like register, but every third key is also deleted",
       .make = MakeRegister,
       .insists_on = {"delete"}},
      // They judge no stale read, so a search draws them only as a target's variant.
      {.name = "register-create",
       .summary = "races to create absent keys; judges only the condition",
       .make = MakeRegisterCreate,
       .search = {.weight = 0},
       .insists_on = {"cas", "create"}},
      {.name = "register-cas",
       .summary = "races to replace one value by cas; judges only the condition",
       .make = MakeRegisterCas,
       .search = {.weight = 0},
       .insists_on = {"cas"}},
      {"folder", "adds and removals of objects in folders, and listings of a folder", MakeFolder,
       WorkloadTraits{.weight = kBroad, .keeps_writes = true, .keyed = true}},
      {"mvcc", "keys with revisions: ranges, transactions, leases, compaction, watches", MakeMvcc,
       WorkloadTraits{.weight = kBroad, .keeps_writes = true, .quick = true, .rests = true}},
      {"mvcc-no-compaction", "like mvcc, but no client compacts", MakeMvccNoCompaction,
       WorkloadTraits{.weight = kBroad, .keeps_writes = true, .quick = true, .rests = true}},
      {"mvcc-old-reads", "like mvcc, but transactions that write also read old revisions",
       MakeMvccOldReads},
  };
  return kWorkloads;
}

const WorkloadInfo* FindWorkload(std::string_view name) {
  for (const WorkloadInfo& workload : Workloads()) {
    if (workload.name == name) return &workload;
  }
  return nullptr;
}

}  // namespace cleave
