// Names and explains the anomalies of a cell.
#pragma once

#include "checkers/predicates/order.h"
#include "harness/history/verdict.h"

namespace cleave::predicates {

/// "G2", "PMP", "lost-update", …. The text lives as long as the thread.
const char* NameOf(const Cell& cell, const Refutation& refutation);

/// The detail has the picture of the cycle, "sql" and "schema" for people, and a "script".
Anomaly Explain(const History& history, const Cell& cell, const Refutation& refutation);
Anomaly Explain(const History& history, const Cell& cell, const Flaw& flaw);

}  // namespace cleave::predicates
