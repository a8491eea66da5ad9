// Checks transactions over registers: strict serializability and the levels below it. Nothing in
// such a history tells in which order the versions of a key came.
#pragma once

#include "checkers/checker.h"
#include "checkers/transactions/consistency_models.h"

namespace cleave {

/// Checks transactions that are lists of ["w", key, value] and ["r", key, value or null]. Values
/// must be unique per key, and null is what was there before any write.
///
/// Decides options.consistency_models, which is strict-serializable unless others are asked for.
/// A process is a session. Strict, strong and strong-session- models and causal keep their order.
///
/// Valid means that an order exists which explains all reads and which the models allow. All orders
/// of versions are considered, not only what follows from one guess (isolation_order.h). A
/// transaction of unknown outcome counts as happened if one of its writes was read. The verdict is
/// unknown if values repeat on a key, if nothing was read, or if a bound of `options` was reached.
/// If the history is invalid, the result says which models hold all the same.
CheckResult CheckRwRegister(const History& history, const CheckOptions& options);

}  // namespace cleave
