// The table of all checkers. Every model and every consistency level gets a row of its own as well.
// Names that other tools use for the same question are aliases.
#include <algorithm>
#include <exception>
#include <tuple>

#include "checkers/budget.h"
#include "checkers/checker.h"
#include "checkers/counter/counter.h"
#include "checkers/lock/lock.h"
#include "checkers/migration/migration.h"
#include "checkers/mvcc/mvcc.h"
#include "checkers/object/object.h"
#include "checkers/predicates/predicates.h"
#include "checkers/promise.h"
#include "checkers/queue/jobs.h"
#include "checkers/queue/queue.h"
#include "checkers/register/after_write.h"
#include "checkers/register/eventual_register.h"
#include "checkers/register/linearizable.h"
#include "checkers/run/run_checkers.h"
#include "checkers/sessions/consistency.h"
#include "checkers/set/listing.h"
#include "checkers/set/set.h"
#include "checkers/streaming/small_checkers.h"
#include "checkers/stronger_proof.h"
#include "checkers/transactions/lists/append.h"
#include "checkers/transactions/registers/rw_register.h"
#include "harness/base/json_at.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

const CheckerInfo kCheckers[] = {
    {"linearizable", "registers with read, write, cas and delete: one order explains every answer",
     CheckLinearizable},
    {"set", "a grow-only set: every added element is there, once, from its acknowledgement on",
     CheckSet},
    {"append", "transactions over lists: strictly serializable, or as --consistency says",
     CheckAppend},
    {"rw-register", "transactions over registers: strictly serializable, or as --consistency says",
     CheckRwRegister},
    {"sql", "SQL with predicates: strictly serializable, or as --consistency says", CheckSql},
    {"counter", "a counter: each read is a sum that real time allows", CheckCounter},
    {"eventual-counter", "a counter whose reads may lag: the final reads count every add",
     CheckEventualCounter},
    {"eventual-register", "registers whose reads may lag: the final reads agree on a new value",
     CheckEventualRegister},
    {"eventual-set", "a set whose reads may lag: the final reads have every element",
     CheckEventualSet},
    {"read-after-write", "registers: no read returns a value that was replaced before it began",
     CheckReadAfterWrite},
    {"listing", "folders: a listing shows each earlier add and removal, but need be no snapshot",
     CheckListing},
    {"conditions", "registers whose reads may lag: one order of the writes explains every cas",
     CheckConditions},
    {"queue", "a queue in any order: only enqueued elements come out, and no more often",
     CheckQueue},
    {"total-queue", "a queue in any order: every enqueued element comes out exactly once",
     CheckTotalQueue},
    {"jobs", "workers: each accepted job runs as often as promised, and no two hold one lock",
     CheckJobs},
    {"unique-ids", "generated identifiers: none is handed out twice", CheckUniqueIds},
    {"bank", "transfers between accounts: the balances keep their sum, and none is below zero",
     CheckBank},
    {"long-fork", "reads of the same keys see the writes in one order", CheckLongFork},
    {"monotonic", "rows with the store's timestamps: values rise in the order of the timestamps",
     CheckMonotonic},
    {"sequential", "writes of one process are seen in the order in which it made them",
     CheckSequential},
    {"comments", "a read that shows a write shows every write acknowledged before it",
     CheckComments},
    {"causal", "a register with one session: the session sees its own past", CheckCausal},
    {"g2", "two inserts that exclude each other: at most one commits", CheckG2},
    {"lock", "locks with fencing tokens: never two holders at once, and the tokens grow",
     CheckLock},
    {"log", "Kafka-style logs: sends and polls agree on messages and offsets", CheckLog},
    {"migration", "data that moved: the destination holds every acknowledged row, and no other",
     CheckMigration},
    {"mvcc", "keys with revisions, leases and watches: all answers agree on every revision",
     CheckMvcc},
    {"etcd", "reports of etcd's robustness tests: one order explains every answer", CheckEtcd},
    {"stats", "figures: the operations of each function by outcome, and their latency", CheckStats},
    {"availability", "figures: how long each node did not answer, during each fault and in all",
     CheckAvailability},
    {"vacuous", "whether the run tested anything: enough was ok, and every fault took effect",
     CheckVacuous},
};

constexpr CheckerAlias kAliases[] = {
    {"register", "linearizable"},
    {"cas-register", "linearizable"},
    {"set-full", "set"},
    {"list-append", "append"},
    {"guard", "vacuous"},
    {"causal-reverse", "comments"},
    {"adya-g2", "g2"},
    {"kafka", "log"},
    {"causal-register", "causal"},
    {"g-counter", "eventual-counter"},
    {"pn-counter", "eventual-counter"},
    {"g-set", "eventual-set"},
    {"broadcast", "eventual-set"},
};

std::string_view FindAlias(std::string_view name) {
  for (const CheckerAlias& a : kAliases) {
    if (a.alias == name) return a.name;
  }
  return name;
}

/// Puts the anomaly first that is understood fastest: the one with the fewest operations. Of
/// equally small ones, the one that stands for the most others comes first, and then the one that
/// was proven first, at which a run stops. The terminal, junit.xml and the report keep this order.
/// An anomaly that only follows from another one comes last.
void PutTheClearestFirst(const History& history, std::vector<Anomaly>* anomalies) {
  const auto place = [&history](const Anomaly& anomaly) {
    Position proven = 0;
    for (const uint32_t i : anomaly.operations) {
      const Operation& op = history.operations()[i];
      proven = std::max(proven, op.ret == kNever ? op.call : op.ret);
    }
    const size_t size = anomaly.operations.size();
    const bool follows = At(anomaly.detail, "needs").contains("follows");
    return std::tuple(follows, size == 0, size, UINT64_MAX - StandsFor(anomaly.detail), proven);
  };
  std::stable_sort(anomalies->begin(), anomalies->end(),
                   [&](const Anomaly& a, const Anomaly& b) { return place(a) < place(b); });
}

/// Without real time, a write that has not been called yet may still explain a read.
bool AwaitsWrite(const CheckResult& result, const CheckOptions& options) {
  if (!options.prefix || (options.promised && ForbidsStaleReads(options.consistency_models)))
    return false;
  return std::ranges::any_of(result.anomalies, [](const Anomaly& anomaly) {
    return anomaly.name == "unwritten" || anomaly.name == "read-of-unwritten";
  });
}

}  // namespace

std::span<const CheckerInfo> Checkers() {
  static const std::vector<CheckerInfo> all = [] {
    std::vector<CheckerInfo> rows(std::begin(kCheckers), std::end(kCheckers));
    for (const ModelInfo& model : Models()) {
      if (FindAlias(model.name) != model.name) continue;  // it has a checker of its own
      rows.push_back({model.name, model.summary,
                      [&model](const History& history, const CheckOptions& options) {
                        return CheckObject(model.name, history, options);
                      }});
    }
    for (const ConsistencyLevelInfo& info : ConsistencyLevels()) {
      rows.push_back({info.checker, info.promise,
                      [&info](const History& history, const CheckOptions& options) {
                        return CheckConsistency(info.level, history, options);
                      }});
    }
    return rows;
  }();
  return all;
}
std::span<const CheckerAlias> CheckerAliases() { return kAliases; }

const CheckerInfo* FindChecker(std::string_view name) {
  name = FindAlias(name);
  for (const CheckerInfo& checker : Checkers()) {
    if (checker.name == name) return &checker;
  }
  return nullptr;
}

CheckResult RunChecker(const CheckerInfo& checker, const History& history,
                       const CheckOptions& options) {
  CheckResult result;
  try {
    CheckOptions begun = options;
    begun.began = options.began.value_or(Budget::Now());
    result = CheckOrProveStronger(checker, history, begun);
    if (AwaitsWrite(result, options)) {
      result = {};
      result.verdict = Verdict::kUnknown;
      result.reason = "a value was read that nobody has written yet";
    }
    PutTheClearestFirst(history, &result.anomalies);
  } catch (const std::bad_alloc&) {
    result = {};
    result.verdict = Verdict::kUnknown;
    result.reason = "out of memory";
    result.data[kMachineOutOfMemory] = true;
  } catch (const std::exception& problem) {
    result = {};
    result.verdict = Verdict::kUnknown;
    result.reason = problem.what();
  }
  result.checker = checker.name;
  return result;
}

}  // namespace cleave
