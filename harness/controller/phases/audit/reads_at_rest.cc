// See reads_at_rest.h.
#include "harness/controller/phases/audit/reads_at_rest.h"

#include "harness/controller/phases/audit/audit_pace.h"
#include "harness/history/convergence.h"

namespace cleave {
namespace {

/// All nodes may refuse during an election.
asio::awaitable<Dumps> ReadOnceServed(const RunMemory& memory, const LastPhase& phase,
                                      int64_t patience, const std::function<bool()>& stop) {
  for (AuditPace pace;;) {
    Dumps dumps = co_await ReadAsDumps(memory, phase);
    const bool answered = !dumps.begin()->second.shards[""].objects.empty();
    if (answered || stop() || pace.waited() >= patience) co_return dumps;
    co_await pace.Pause();
  }
}

}  // namespace

asio::awaitable<Dumps> ReadAsDumps(const RunMemory& memory, const LastPhase& phase) {
  Dumps dumps;
  Dump dump = co_await memory.ReadAgain(phase);
  dumps[phase.nodes.front()->name()] = std::move(dump);
  co_return dumps;
}

asio::awaitable<Dumps> ReadsAtRest(const RunMemory& memory, const LastPhase& phase,
                                   const AuditPlan& plan, const std::function<bool()>& stop,
                                   AuditRecord* record) {
  if (!memory.has_reads()) {
    record->NotOffered("a restart", "there is no dump, and no final read to repeat");
    co_return Dumps();
  }
  AuditPace pace;
  Dumps first = co_await ReadOnceServed(memory, phase, plan.patience, stop);
  // The last writes have left something.
  if (memory.drains()) first = co_await ReadAsDumps(memory, phase);
  while (plan.reads_may_lag && pace.waited() < kLongestLag && !stop()) {
    co_await pace.Pause();
    first = co_await ReadAsDumps(memory, phase);
  }
  Dumps second = co_await ReadOnceServed(memory, phase, plan.patience, stop);
  DumpedObjects& answers = second.begin()->second.shards[""].objects;
  if (answers.empty()) {
    record->Unfinished("a restart", "no final read was answered again");
    co_return Dumps();
  }
  KeepSettledAnswers(first.begin()->second.shards.at("").objects, &answers);
  if (!answers.empty()) co_return second;
  record->NotOffered("a restart", "no final read gave the same answer twice");
  co_return Dumps();
}

}  // namespace cleave
