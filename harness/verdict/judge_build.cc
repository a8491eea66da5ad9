// A server that starts from half a file, or from another build than its peers, may fail in any way.
// So a run in which such a file has changed does not blame the store.
#include "harness/base/json_at.h"
#include "harness/base/read_file.h"
#include "harness/base/words.h"
#include "harness/verdict/judge_run.h"
#include "harness/verdict/run_checks.h"

namespace cleave {

std::optional<CheckResult> JudgeChangedBuild(const RunFacts& facts) {
  if (WorstOf(facts.earlier.results) != Verdict::kInvalid) return std::nullopt;
  const Json test = TryParseJson(ContentOfFile(facts.run.directory / "test.json"));
  CheckResult result;
  result.reason = TextAt(At(At(test, "target"), "build"), kChangedFilesKey);
  if (result.reason.empty()) return std::nullopt;
  result.verdict = Verdict::kUnknown;
  facts.doubts->push_back({result.reason, [](const CheckResult&, const Anomaly&) { return true; }});
  return result;
}

}  // namespace cleave
