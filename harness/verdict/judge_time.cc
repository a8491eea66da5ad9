// See judge_time.h.
#include "harness/verdict/judge_time.h"

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/anomalies.h"
#include "harness/history/faster_time.h"
#include "harness/history/run_course.h"

namespace cleave {
namespace {

/// A server may give up when a peer seems slow. Cleave notices its end a moment later.
bool IsHurriedCrash(const History& history, const FasterTime& faster, const Anomaly& anomaly) {
  constexpr int64_t kTimeToEnd = 2'000'000'000;
  if (!IsCrash(anomaly.name)) return false;
  return std::ranges::any_of(history.course().exits, [&](const RecordedExit& exit) {
    return At(anomaly.detail, "event") == exit.position &&
           std::ranges::any_of(faster.hurried(), [&](const FasterSpan& span) {
             return span.begin.time <= exit.time && exit.time <= span.end.time + kTimeToEnd;
           });
  });
}

}  // namespace

std::optional<CheckResult> JudgeFasterTime(const RunFacts& facts) {
  const History& history = facts.run.history;
  const FasterTime faster(history);
  std::set<std::string> unreached;
  for (const RunMark& proof : history.course().Marks({kTimeProofMark})) {
    for (const Json& one : ListAt(proof.value, "unreached")) {
      unreached.insert(one.is_string() ? one.get<std::string>() : DumpJson(one));
    }
  }
  if (faster.spans().empty() && unreached.empty()) return std::nullopt;
  int64_t real = 0, gained = 0;
  for (const FasterSpan& span : faster.spans()) {
    real += span.end.time - span.begin.time;
    gained += span.gained;
  }
  CheckResult result;
  result.data = {{"real-ms", real / 1'000'000}, {"nodes-ms", (real + gained) / 1'000'000}};
  result.reason = TimePassedWords(real, gained);
  if (unreached.empty()) {
    facts.doubts->push_back({"it ended while Cleave let its time run faster",
                             [&history, faster](const CheckResult&, const Anomaly& anomaly) {
                               return IsHurriedCrash(history, faster, anomaly);
                             }});
    return result;
  }
  result.verdict = Verdict::kUnknown;
  result.reason =
      Format("faster time did not reach {}", Join({unreached.begin(), unreached.end()}));
  if (faster.spans().empty()) return result;
  Doubt doubt = {result.reason, [](const CheckResult&, const Anomaly&) { return true; }};
  for (const std::string& node : history.node_names()) {
    doubt.since[node] = faster.spans().front().begin.time;
  }
  facts.doubts->push_back(std::move(doubt));
  return result;
}

}  // namespace cleave
