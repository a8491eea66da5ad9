// Looks for mistakes of the client in a history of transactions, before the store is blamed:
// retries that were not recorded, values that were written twice, and errors that were called
// definite but were not.
#pragma once

#include "checkers/transactions/transaction_columns.h"
#include "harness/history/verdict.h"

namespace cleave {

/// Adds what it finds to result->data["lint"], an array of
/// {"name": …, "text": sentences, "operations": events of the first few invocations}:
///
///   repeated-write  one operation writes the same value to a key twice
///   retry           an operation of unknown outcome was sent again as a new operation
///   repeated-value  two other transactions write the same value to a key
///   doubled         lists show elements twice that were appended once
///   definite-error  writes of failed transactions were read, grouped by error: either the client
///                   called them failed too soon, or the store showed what it had aborted (G1a)
///
/// Each text says what speaks for a mistake of the client, what speaks for one of the store, and
/// how to tell them apart. Adds nothing if it finds nothing, or if the columns' time is over.
/// O(micro-operations + elements of distinct reads).
void LintOutcomes(const TransactionColumns& columns, CheckResult* result);

}  // namespace cleave
