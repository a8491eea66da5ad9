// The picture that a report draws of an anomaly between transactions: each transaction with its
// micro-operations, and which of these make one transaction depend on another.
#pragma once

#include <string>
#include <vector>

#include "checkers/no_index.h"
#include "checkers/transactions/transaction_columns.h"
#include "harness/base/json.h"

namespace cleave {

/// `from` and `to` are places in the list of the transactions that are pictured.
struct PictureEdge {
  uint32_t from, to;
  std::string type;                         // "ww", "wr", "rw", "process", "realtime", "first"
  std::string text;                         // a sentence
  ValueId key = kNoValue;                   // its name, if the edge is on a key
  uint32_t from_op = kNone, to_op = kNone;  // the micro-operations; kNone: the whole transaction
};

/// Stands for the initial state among the transactions that are pictured.
inline constexpr uint32_t kInitialState = kNone;

/// {"transactions": [{"name": "T1", "event": 7, "process": 0, "node": "n1",
///                    "operations": ["r x [1]", …]}, …],
///  "edges": [{"from": "T1", "to": "T2", "type": "rw", "key": "x", "from-op": 0, "to-op": 1,
///             "text": "…"}, …]}.
/// `transactions` are indices into `columns`, or kInitialState. Reads that did not return are left
/// out, and numbers of operations do not count them.
Json DependencyPicture(const TransactionColumns& columns, const std::vector<uint32_t>& transactions,
                       const std::vector<PictureEdge>& edges);

/// The place of a transaction's first micro-operation for which `fits` is true, or kNone.
template <class Fits>
uint32_t FirstOp(const TransactionColumns& columns, uint32_t transaction, Fits fits) {
  const auto mops = columns.MopsOf(transaction);
  for (uint32_t i = 0; i < mops.size(); ++i) {
    if (fits(mops[i])) return i;
  }
  return kNone;
}

}  // namespace cleave
