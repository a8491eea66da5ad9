// The table of the checks that a run gets beside the checkers of its workload. A new check is a
// function and a row in run_checks.cc.
#pragma once

#include <optional>
#include <string>

#include "checkers/checker.h"
#include "harness/history/history.h"
#include "harness/history/verdict.h"
#include "harness/verdict/doubt.h"
#include "harness/verdict/judge.h"

namespace cleave {

class KeysOnDisks;

/// What a check may look at.
struct RunFacts {
  const RecordedRun& run;
  const TestRecord& test;
  const Judges& judges;
  const Judgement& earlier;  // the results of the checkers, and of the rows above
  const KeysOnDisks* disks = nullptr;
  std::vector<Doubt>* doubts = nullptr;  // The check adds its own here.
};

/// Adds the result of each row that has something to say, and sets the verdict of the run.
void AddChecksOfRun(const RecordedRun& run, const Judges& judges, Judgement* judgement,
                    const KeysOnDisks* disks = nullptr);

/// The worst verdict of these results.
Verdict WorstOf(const std::vector<CheckResult>& results);

/// What the first line of a verdict says of this result: "crashed". "" if it says nothing.
std::string HeadlineOf(const CheckResult& result);

/// Has a result if the run had an audit. It is unknown if a step could not finish.
std::optional<CheckResult> JudgeAudit(const RunFacts& facts);

/// Invalid if a server crashed. Unknown if something outside the test ended one. No result if all
/// servers ended only when they were asked to.
std::optional<CheckResult> JudgeCrashes(const History& history);

/// Says in the anomalies of JudgeRecovery why each node is missing: that its server ends at every
/// start, and which fault came before. Those anomalies go first, and their detail has
/// "failed-starts" and the "point" of the fault, if it has one.
void ExplainMissingNodes(const History& history, CheckResult* recovery);

/// A run is no pass if nodes that `membership` has removed were not back at the end, because they
/// may pass their probes all the same. It is invalid if a healthy cluster has taken a node before,
/// and now never does. The result also counts the changes that timed out. Otherwise there is none.
std::optional<CheckResult> JudgeMembers(const RunFacts& facts);

/// A fault that was not healed usually excuses a store that stays down. But a change of members
/// cannot be undone without the store. So this takes that excuse away, if the servers run with
/// their disks and none of the members serves.
void BlameStuckChange(const RunFacts& facts, Recovery* recovery);

/// Always valid: it says how many points were struck. Nothing if no fault struck at one.
std::optional<CheckResult> SummarizePoints(const History& history);
/// The same for stalls at log lines. It also says if there were none, although they were asked for.
std::optional<CheckResult> SummarizeLogStalls(const RunFacts& facts);

/// A sentence on the last fault that struck the node at a call before this event, with the calls
/// that led there; "" if none did, or if another fault has struck the node since.
std::string LastPlaceOn(const History& history, const std::string& node, Position before);

/// What last ended the node's server or struck it at a call before this event, as the end of a
/// sentence on the node: "after it was killed after `rename a` and before `sync .`". "" if nothing
/// did. `point` gets the point, or "".
std::string LastCrashTo(const History& history, const std::string& node, Position before,
                        std::string* point);

/// Invalid if a node did not serve again in time. Unknown if something else than the store may have
/// kept it from that: a fault that could not be healed, or the run itself `failed`.
CheckResult JudgeRecovery(const Recovery& recovery, bool failed, bool had_faults = true);

/// The same as a row of the table, with the reason why each node is missing.
std::optional<CheckResult> JudgeRecoveryOfRun(const RunFacts& facts);
std::string HeadlineOfRecovery(const CheckResult& result);

/// The values of the "sequence" events, for those who do not read the history. A sequence whose
/// requests the store did not accept is {"refused": NAME} instead of {"played": NAME}.
Json SequenceEventsOf(const History& history);

/// Lists the refused sequences as not checked. No result if there are none.
std::optional<CheckResult> JudgeSequences(const RunFacts& facts);

/// Lists the faults for the leader that struck a random node as not checked. No result if there are
/// none. It has a headline if the user asked for such faults, and none found the leader.
std::optional<CheckResult> JudgeAim(const RunFacts& facts);
std::string HeadlineOfAim(const CheckResult& result);

/// Names the servers that Cleave killed because they did not stop in time. That is no anomaly, but
/// it may explain one. No result if every stop was clean.
std::optional<CheckResult> SummarizeStops(const RunFacts& facts);

/// Has a result if a node has used such calls. It doubts the anomalies that they can cause.
std::optional<CheckResult> JudgeUnmodelled(const RunFacts& facts);
/// Lists the nodes that have run on with a damaged file, and whose data nothing has read.
std::optional<CheckResult> JudgeDamagedNodes(const RunFacts& facts);
/// Lists the other nodes of a valid run whose data nothing has read.
std::optional<CheckResult> ListUnreadNodes(const RunFacts& facts);

/// Has a result if a node had copies for a view, or has met old files or old data.
std::optional<CheckResult> JudgePrivateFiles(const RunFacts& facts);
/// Has a result if the run has failed after the store's code had changed. It doubts all anomalies.
std::optional<CheckResult> JudgeChangedBuild(const RunFacts& facts);

}  // namespace cleave
