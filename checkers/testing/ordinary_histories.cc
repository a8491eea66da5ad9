// See ordinary_histories.h.
#include "checkers/testing/ordinary_histories.h"

#include <fstream>
#include <stdexcept>
#include <vector>

#include "checkers/sessions/consistency.h"
#include "checkers/testing/etcd_traffic.h"
#include "checkers/testing/ordinary_stores.h"

namespace cleave {
namespace ordinary {
namespace {

template <auto store, auto... kind>
void Store(Clients* clients) {
  store(clients, kind...);
}

std::vector<OrdinaryHistory> AllHistories() {
  const auto appends = Store<Transactions, Txn::kAppends, true>;
  const auto blind_writes = Store<Transactions, Txn::kBlindWrites, true>;
  std::vector<OrdinaryHistory> all{
      {"linearizable", Store<Registers, Register::kCas>},
      {"linearizable", Store<Registers, Register::kOneKey>, "one key"},
      {"linearizable", Store<Registers, Register::kDeletes>, "deletes"},
      {"read-after-write", Store<Registers, Register::kDeletes>},
      {"conditions", Store<Registers, Register::kRace>},
      {"eventual-register", Store<Registers, Register::kEventual>},
      {"versioned-register", Store<Registers, Register::kVersioned>},
      {"multi-register", Store<Transactions, Txn::kEightRegisters, false>},
      {"kv-append", Strings},
      {"append", Store<Transactions, Txn::kAppends, false>},
      {"append", appends, "", "snapshot-isolation"},
      {"append", appends, "", "causal"},
      {"rw-register", Store<Transactions, Txn::kReadsBeforeWrites, false>},
      {"rw-register", Store<Transactions, Txn::kBlindWrites, false>, "blind writes"},
      {"rw-register", blind_writes, "blind writes", "snapshot-isolation"},
      {"rw-register", blind_writes, "blind writes", "causal"},
      {"sql", Sql},
      {"set", Store<Sets, Set::kOne>},
      {"eventual-set", Store<Sets, Set::kEventual>},
      {"linearizable-set", Store<Sets, Set::kOne>},
      {"linearizable-set", Store<Sets, Set::kFolders>, "removes"},
      {"listing", Store<Sets, Set::kFolders>},
      {"listing", Store<Sets, Set::kOne>, "one folder"},
      {"list", Store<Sets, Set::kList>},
      {"counter", Store<Counters, Count::kAmounts>},
      {"eventual-counter", Store<Counters, Count::kEventual>},
      {"linearizable-counter", Store<Counters, Count::kOnes>},
      {"linearizable-counter", Store<Counters, Count::kAmounts>, "adds of 1 to 5"},
      {"unique-ids", Store<Counters, Count::kIds>},
      {"linearizable-ids", Store<Counters, Count::kIds>},
      {"queue", Store<Queues, Queue::kDrained>},
      {"total-queue", Store<Queues, Queue::kDrained>},
      {"jobs", Store<Queues, Queue::kJobs>},
      {"fifo-queue", Store<Queues, Queue::kFifo>},
      {"unordered-queue", Store<Queues, Queue::kFifo>},
      {"priority-queue", Store<Queues, Queue::kPriority>},
      {"stack", Store<Queues, Queue::kStack>},
      {"lock", Store<Locks, Lock::kFenced>},
      {"mutex", Store<Locks, Lock::kPlain>},
      {"owner-mutex", Store<Locks, Lock::kPlain>},
      {"reentrant-mutex", Store<Locks, Lock::kPlain>},
      {"fenced-mutex", Store<Locks, Lock::kFenced>},
      {"semaphore", Store<Locks, Lock::kThreePermits>, "", "", 3},
      {"bank", Bank},
      {"long-fork", LongFork},
      {"monotonic", Monotonic},
      {"sequential", Sequential},
      {"comments", Store<Sets, Set::kComments>},
      {"causal", Causal},
      {"g2", G2},
      {"log", Store<Logs, false>},
      {"log", Store<Logs, true>, "", "exactly-once"},
      {"mvcc", Mvcc},
      {"etcd", nullptr},
      {"migration", Migration},
  };
  for (const ConsistencyLevelInfo& level : ConsistencyLevels()) {
    all.push_back({level.checker, Store<Registers, Register::kSessions>});
  }
  for (const char* figures : {"stats", "availability", "vacuous"}) {
    all.push_back({figures, Store<Registers, Register::kCas>, "figures only"});
  }
  return all;
}

}  // namespace
}  // namespace ordinary

std::string OrdinaryHistory::Name() const {
  std::string name = checker;
  for (const std::string& part : {remark, consistency}) name += part.empty() ? "" : ", " + part;
  return name;
}

CheckOptions OrdinaryHistory::Options() const {
  CheckOptions options;
  options.permits = permits;
  options.promised = !consistency.empty();
  if (options.promised) options.consistency_models = {consistency};
  return options;
}

bool OrdinaryHistory::CanBeViolated() const { return store && remark != "figures only"; }

void OrdinaryHistory::Write(const ordinary::Load& load, const std::filesystem::path& file) const {
  std::filesystem::remove_all(file);
  if (!store) {
    const auto unanswered = static_cast<uint32_t>(load.timeout_percent);
    return WriteEtcdReport({.requests = load.operations, .unanswered_percent = unanswered}, file);
  }
  std::ofstream out(file);
  ordinary::Clients clients(load, &out);
  store(&clients);
  if (!out.flush()) throw std::runtime_error("cannot write " + file.string());
}

std::span<const OrdinaryHistory> OrdinaryHistories() {
  static const std::vector<OrdinaryHistory> all = ordinary::AllHistories();
  return all;
}

}  // namespace cleave
