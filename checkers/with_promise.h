// Some checkers ask a narrow question from one of Jepsen's tests, such as whether a bank keeps its
// total. A store that promises a consistency level owes more, and a second look asks for that.
#pragma once

#include "checkers/findings.h"

namespace cleave {

/// Adds the result of `look(Findings*) → Shown` to `narrow`, if a level was promised. An anomaly of
/// the narrow question is enough, and it would show up again under other names.
template <class Look>
CheckResult WithPromise(CheckResult narrow, const History& history, const CheckOptions& options,
                        Look look) {
  if (!options.promised || narrow.verdict == Verdict::kInvalid) return narrow;
  CheckResult more = Judged(narrow.checker.c_str(), history, options, look);
  if (!narrow.data.is_object()) narrow.data = Json::object();
  narrow.data.update(more.data);
  if (more.verdict > narrow.verdict) {
    more.data = std::move(narrow.data);
    return more;
  }
  if (narrow.verdict == Verdict::kValid && !more.reason.empty())
    narrow.reason += "; " + more.reason;
  return narrow;
}

}  // namespace cleave
