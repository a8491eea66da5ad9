// Judges what the target of a described store has recorded about its servers: see
// targets/described/leader_probe.h for the event "term", and user_target.cc for "unclean-stop".
#include <set>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/verdict/run_checks.h"

namespace cleave {

std::optional<CheckResult> SummarizeStops(const RunFacts& facts) {
  const History& history = facts.run.history;
  std::set<std::string> nodes;
  uint64_t stops = 0, limit = 0;
  for (const RunMark& event : history.course().Marks({"unclean-stop"})) {
    const Json& value = event.value;
    nodes.insert(TextAt(value, "node"));
    limit = CountAt(value, "limit-ms");
    ++stops;
  }
  if (stops == 0) return std::nullopt;

  CheckResult result;
  result.reason = Format(
      "the server of {} did not stop within {} and was killed ({}); \"stop_timeout\" raises this "
      "limit",
      Join(std::vector(nodes.begin(), nodes.end())),
      Duration(static_cast<int64_t>(limit) * 1'000'000), CountOf(stops, "unclean stop"));
  return result;
}

}  // namespace cleave
