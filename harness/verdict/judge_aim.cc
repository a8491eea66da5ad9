// Finds the faults that were aimed at the leader, and struck a random node because none was known.
#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/convergence.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/run_course.h"
#include "harness/history/store_shape.h"
#include "harness/history/verdict_words.h"
#include "harness/record/run_effort.h"
#include "harness/verdict/run_checks.h"

namespace cleave {
namespace {

/// Otherwise Cleave has chosen that selector by itself.
bool UserAimsAtLeader(const TestOptions& options) {
  const auto aims = [](const std::string& word) { return RequestedFault(word).shape == "leader"; };
  return !options.schedule.empty() || std::ranges::any_of(options.nemesis, aims);
}

}  // namespace

std::optional<CheckResult> JudgeAim(const RunFacts& facts) {
  uint64_t hits = 0, misses = 0;
  for (const FaultSpan& span : facts.run.history.course().faults) {
    if (span.refused) continue;
    if (TextAt(span.injected, "instead-of") == "leader") {
      ++misses;
    } else if (TextAt(span.injected, "shape") == "leader") {
      ++hits;
    }
  }
  const TestOptions& options = facts.test.options;
  if (misses == 0 || options.nodes == 1) return std::nullopt;
  const bool asked = UserAimsAtLeader(options);
  const bool ever_known =
      hits > 0 || !facts.run.history.course().leaders.LastNamedOrGuessed().empty();
  // Such a store probably has no leader to miss.
  const bool leaderless = At(facts.test.target_description, "leader") == false;
  if (!asked && !ever_known && (leaderless || OnlyConverges(options.consistency))) {
    return std::nullopt;
  }

  CheckResult result;
  result.applies = hits > 0;
  result.data = {{"hits", hits}, {"misses", misses}, {"asked", asked}};
  result.reason = Format("{} of {} for the leader struck a random node, because no leader was {}",
                         Grouped(misses), CountOf(hits + misses, "fault"),
                         ever_known ? "known at the time" : "ever known");
  if (!ever_known && !facts.test.target_description.is_null()) {
    result.reason += R"(. Cleave finds it by "leader" or "facts" in the target file)";
  }
  const char* subject = hits > 0 ? "some faults on the leader" : "faults on the leader";
  result.unchecked.push_back({CheckEnding::kDoesNotApply, subject, result.reason});
  return result;
}

std::string HeadlineOfAim(const CheckResult& result) {
  if (result.applies || At(result.data, "asked") != true) return "";
  return Format("not checked: {}", result.unchecked.front().subject);
}

}  // namespace cleave
