// See judge_time.h.
#include "harness/verdict/judge_time.h"

#include <set>

#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/faster_time.h"
#include "harness/history/run_course.h"

namespace cleave {

std::optional<CheckResult> JudgeFasterTime(const RunFacts& facts) {
  const History& history = facts.run.history;
  const FasterTime faster(history);
  std::set<std::string> unreached;
  for (const RunMark& proof : history.course().Marks({kTimeProofMark})) {
    for (const Json& one : ListAt(proof.value, "unreached")) unreached.insert(PlainText(one));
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
  if (unreached.empty()) return result;
  result.verdict = Verdict::kUnknown;
  result.reason = "faster time did not reach " + Join({unreached.begin(), unreached.end()});
  if (faster.spans().empty()) return result;
  Doubt doubt = {result.reason, [](const CheckResult&, const Anomaly&) { return true; }};
  for (const std::string& node : history.node_names()) {
    doubt.since[node] = faster.spans().front().begin.time;
  }
  facts.doubts->push_back(std::move(doubt));
  return result;
}

}  // namespace cleave
