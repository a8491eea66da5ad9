// Short words for transactions. An anomaly is about one key, and about one place in its lists.
#pragma once

#include <span>
#include <string>

#include "checkers/transactions/transaction_columns.h"
#include "harness/base/json.h"

namespace cleave {

inline constexpr size_t kEndOfList = SIZE_MAX;

/// "[… 10, 11, 12 … 19]": the element at `place` with its neighbours, and the last one. A short
/// list is whole.
std::string FoldedList(const ValueTable& values, ValueId list, size_t place = kEndOfList);

/// "process 3's transaction (event 7)".
std::string BriefNameOf(const TransactionColumns& columns, uint32_t transaction);

/// What each list-append transaction did to one key, by the event of its call:
/// {"7": "append k4 20, read k4 = [… 9, 10, 20]"}. It is an anomaly's detail "brief".
Json BriefOnKey(const TransactionColumns& columns, std::span<const uint32_t> transactions,
                uint32_t key, size_t place = kEndOfList);

/// A key's name without quotes; "" for kNoValue.
std::string KeyLabel(const TransactionColumns& columns, ValueId name);

}  // namespace cleave
