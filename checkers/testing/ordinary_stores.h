// The stores whose histories ordinary_histories.h lists. Each function runs the whole load.
#pragma once

#include <cstdint>

#include "checkers/testing/ordinary_run.h"

namespace cleave::ordinary {

enum class Register : uint8_t {
  kCas,        // read, write and cas; the violation is a stale read
  kOneKey,     // the same on one key that never retires
  kDeletes,    // the same with deletes, on keys that retire
  kVersioned,  // four keys that never retire, and whose answers have versions
  kRace,       // mostly cas; the violation is one that succeeds wrongly
  kSessions,   // no cas; the violation is a session that reads an old value again
  kEventual,   // no cas, and final reads, of which the violation is one
};
void Registers(Clients* clients, Register kind);

enum class Txn : uint8_t { kAppends, kBlindWrites, kReadsBeforeWrites, kEightRegisters };
/// The violation is a stale read or, if `fractured`, a read of half of a transaction.
void Transactions(Clients* clients, Txn kind, bool fractured);
void Strings(Clients* clients);

enum class Set : uint8_t { kOne, kEventual, kList, kFolders, kComments };
void Sets(Clients* clients, Set kind);
enum class Count : uint8_t { kOnes, kAmounts, kEventual, kIds };
void Counters(Clients* clients, Count kind);
enum class Queue : uint8_t { kFifo, kDrained, kJobs, kStack, kPriority };
void Queues(Clients* clients, Queue kind);
enum class Lock : uint8_t { kPlain, kFenced, kThreePermits };
void Locks(Clients* clients, Lock kind);

void Bank(Clients* clients);
void LongFork(Clients* clients);
void Monotonic(Clients* clients);
void Sequential(Clients* clients);
void Causal(Clients* clients);
void G2(Clients* clients);

/// With `group`, transactions send, and consume as one group.
void Logs(Clients* clients, bool group);
void Mvcc(Clients* clients);
void Sql(Clients* clients);
void Migration(Clients* clients);

}  // namespace cleave::ordinary
