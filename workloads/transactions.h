// The common part of the workloads append and wr: random transactions over a pool of keys. Keys
// retire, and new ones replace them (Elle, Kingsbury & Alvaro, VLDB 2020).
#pragma once

#include <string>

#include "harness/run/workload.h"
#include "workloads/read_back.h"

namespace cleave {

/// A micro-operation: ["w", key, value], or ["r", key, null] for a read.
Json MicroOp(const char* f, int64_t key, Json value);

/// Reads each group of `width` keys with one transaction.
ReadBack ReadByTransactions(int64_t width, int64_t live);

/// A workload for the interface `name` that consists of transactions ("txn") of 1 to
/// options.max_txn_length micro-operations: half are reads, half are `write` ("append" or "w").
/// After ops_per_key writes a key retires, and a new one replaces it. No value is written twice to
/// a key. All keys are read back. The caller sets the checkers.
Workload TransactionWorkload(const WorkloadOptions& options, const char* name, const char* write);

/// Sets write_again and write_used_keys, after AddReadBack. `write` is "w" or "append".
void AddLastWrites(const char* write, Workload* workload);

}  // namespace cleave
