// Renders the longest valid orders of an anomaly's operations, which checkers put into its details
// (checkers/object/partial_orders.h): the steps, the state after each step, and why no other
// operation can follow.
#pragma once

#include <string>

#include "reports/drawing/diagram.h"

namespace cleave {

/// Returns "" if `detail` contains no orders. Does not trust the structure of `detail`.
std::string PartialOrders(const Json& detail, const History& history);

/// The first order and the operations that cannot follow it, for the diagram; empty if there is
/// none.
DiagramNotes FirstPartialOrder(const Json& detail, const History& history);

}  // namespace cleave
