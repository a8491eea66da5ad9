// The table of the checks that a run gets beside the checkers of its workload. A new check is a
// function and a row in run_checks.cc.
#pragma once

#include <optional>
#include <string>

#include "harness/controller/judge/judge.h"

namespace cleave {

/// What a check may look at.
struct RunFacts {
  const RecordedRun& run;
  const TestRecord& test;
  const Judges& judges;
  const Judgement& earlier;  // the results of the checkers, and of the rows above
};

/// Adds the result of each row that has something to say, and sets the verdict of the run.
void AddChecksOfRun(const RecordedRun& run, const Judges& judges, Judgement* judgement);

/// The worst verdict of these results.
Verdict WorstOf(const std::vector<CheckResult>& results);

/// What the first line of a verdict says of this result: "crashed". "" if it says nothing.
std::string HeadlineOf(const CheckResult& result);

}  // namespace cleave
