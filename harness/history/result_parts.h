// What a check's result implies without saying it. results.json spells both out, so that they are
// the same for a fresh result and for one that was read back.
#pragma once

#include <string>
#include <vector>

#include "harness/history/verdict.h"

namespace cleave {

/// Its own kind, or else that of its name.
std::string KindOf(const Anomaly& anomaly);

/// What it has left out. A check that could not finish and names no step has left out its subject.
std::vector<Unchecked> GapsOf(const CheckResult& result);

}  // namespace cleave
