// rows: clients write to the tables of a small shop (types/rows.h) while a migration copies
// them, and at the end one client reads both copies. Later writes would heal a difference, or hide
// it. So an id is written at most twice, and then never again.
//
// Each block of ten operations begins with five new ids. The operations depend only on their
// numbers. So every run has all kinds of writes at every moment.
#include "workloads/types/rows.h"

#include "workloads/built_in.h"
#include "workloads/recent_keys.h"

namespace cleave {
namespace {

constexpr int64_t kBetweenWatches = 250 * kMillisecond;
constexpr int64_t kBetweenSchemaChanges = 1500 * kMillisecond;
/// The limit for a final scan, and for all its repetitions.
constexpr int64_t kScan = 30 * kSecond;

/// The five new ids of a block.
enum NewId : int64_t { kA, kB, kC, kD, kE, kNewIds };

/// Stores without inserts get an order with an id of its own instead of a ticket.
Op RowOperation(int64_t n, bool inserts) {
  const int64_t block = n / 10, version = n + 1;
  const Op ticket =
      inserts ? MakeOp("insert", version, version) : MakeOp("write", version, -version);
  const auto write = [&](NewId id, int64_t blocks_ago, const Json& value) {
    // The first blocks have no earlier ones.
    if (block < blocks_ago) return ticket;
    return MakeOp("write", value, (block - blocks_ago) * kNewIds + id);
  };
  static_assert(StaysOpen(10));  // the last version of each block
  switch (n % 10) {
    case 0: return write(kA, 0, version);
    case 1:  // Two clients write it at the same time.
    case 2: return write(kB, 0, version);
    case 3: return write(kC, 0, version);
    case 4: return write(kA, 3, version);
    case 5: return write(kD, 0, version);
    case 6: return write(kC, 100, version);
    case 7: return write(kD, 50, nullptr);
    case 8: return ticket;
    default: return write(kE, 0, version);  // These transactions stay open.
  }
}

/// The scan of a store that does not answer must not use up the time of the other one.
GeneratorPtr FinalScan(const char* store) {
  Op scan = MakeOp("scan", store);
  scan.timeout = kScan;
  return gen::TimeLimit(kScan, UntilOkWithin(std::move(scan)));
}

}  // namespace

Workload MakeRows(const WorkloadOptions& options) {
  Workload workload;
  workload.interface = "rows";
  workload.functions = {"write", "scan"};
  const bool inserts = !options.Misses("insert");
  if (inserts) workload.functions.emplace_back("insert");
  workload.generator =
      gen::Fn(options.seed, [inserts](int64_t n, Random&) { return RowOperation(n, inserts); });
  if (!options.Misses("watch") && options.concurrency > 1) {
    workload.functions.emplace_back("watch");
    const GeneratorPtr watch = gen::Delay(kBetweenWatches, gen::Repeat(MakeOp("watch")));
    workload.generator = gen::Reserve({{1, watch}}, workload.generator);
  }
  workload.final_generator =
      gen::OnThreads([](int32_t thread) { return thread == 0; },
                     gen::Sequence({FinalScan("source"), FinalScan("destination")}));
  workload.final_time = 2 * kScan;
  workload.why_no_writes = "the migration decides which store takes them";
  workload.checkers = {"migration", "stats", "availability", "vacuous"};
  return workload;
}

Workload MakeRowsDdl(const WorkloadOptions& options) {
  Workload workload = MakeRows(options);
  workload.functions.emplace_back("alter");
  const GeneratorPtr alter =
      gen::Delay(kBetweenSchemaChanges, gen::Fn(options.seed, [](int64_t n, Random&) {
                   return MakeOp("alter", kSchemaChanges[n % std::size(kSchemaChanges)]);
                 }));
  workload.generator = gen::Any({alter, workload.generator});
  return workload;
}

}  // namespace cleave
