// Checks list-append transactions against consistency models. Anomalies have the names of Adya and
// of Elle (Kingsbury & Alvaro, "Elle: inferring isolation anomalies from experimental
// observations", VLDB 2020).
#pragma once

#include "checkers/checker.h"
#include "checkers/transactions/consistency_models.h"

namespace cleave {

/// Checks transactions that are lists of ["append", key, element] and ["r", key, elements or null].
/// Elements must be unique per key. A read shows the whole version history of its key, so the order
/// of versions is known, except for appends that no read shows.
///
/// The verdict is invalid exactly if an anomaly was found that one of `options.consistency_models`
/// proscribes or that `options.anomalies` names. Valid means that all these models hold and that
/// none of these anomalies is there. For strict serializability this means that one order explains
/// all reads and respects real time. The verdict is unknown if an element was appended twice to a
/// key, if nothing was read, if an asked anomaly can be neither shown nor excluded, or if a bound
/// of `options` was reached.
///
/// A transaction of unknown outcome counts as happened if a read shows one of its appends.
///
/// O(elements of all distinct reads + transactions log transactions) if the history is strictly
/// serializable. Otherwise the search is also linear in the transactions that could not be ordered,
/// except for G-single if the ways back are long (see ReturningEdges).
CheckResult CheckAppend(const History& history, const CheckOptions& options);

}  // namespace cleave
