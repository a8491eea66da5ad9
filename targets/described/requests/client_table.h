// A client that is a table of requests: one or several for each function of a data type.
#pragma once

#include <string>
#include <vector>

#include "harness/run/target.h"
#include "targets/described/requests/probe.h"
#include "targets/described/requests/transaction_steps.h"

namespace cleave {

struct TableFunction {
  std::string type, name;
  NodeProbe probe;
  /// The place of the request that writes. Those before it change nothing.
  size_t writer = 0;
  Json absent;  // what a read returns if the store has no such object
  std::optional<TransactionSteps> steps = std::nullopt;  // of the function "txn"
};

using ClientTable = std::vector<TableFunction>;

/// Empty if "client" is no such table. Throws UsageError.
ClientTable ReadClientTable(const JsonReader& file, const ProbeReader& probes);

std::vector<Offer> OffersOf(const ClientTable& table);

/// Whether the requests of a data type have {prefix}. Either all have it, or none.
bool TableGetsPrefix(const ClientTable& table, const std::string& type);

}  // namespace cleave
