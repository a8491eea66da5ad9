// Draws the dependencies between transactions, with a layout by Graphviz.
#pragma once

#include <string>

#include "harness/base/json.h"
#include "harness/history/operation.h"

namespace cleave {

/// Returns an SVG of the "transactions" and "edges" in an anomaly's detail (see DependencyPicture),
/// followed by the explanation of each edge, which has the same number. Returns "" if there are
/// none. Each transaction is a box with the micro-operations at which an edge ends, and a second
/// picture, which the reader can open, has all of them. Transactions without an edge are left out.
/// If Graphviz cannot draw, because no layout plugin is installed, only the explanations remain.
/// Labels are always plain text.
std::string DependencyGraph(const Json& detail);

/// A transaction of this picture in a few words: "T1: r x 7, w y 4", with the micro-operations at
/// which an edge ends. `call` is the event of its invocation. "" if the picture does not have it.
std::string TransactionLabel(const Json& detail, Position call);

}  // namespace cleave
