// See recorded_moves.h.
#include "harness/record/recorded_moves.h"

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"

namespace cleave {

std::string RecordedMove::Words(const std::string& what) const {
  const std::string way =
      (from.empty() ? "" : Format(" from {}", from)) + (to.empty() ? "" : Format(" to {}", to));
  if (succeeded) return Format("{} moved{} within {}.", what, way, Duration(end - begin));
  return Format("{} was to move{}, and the call failed after {}.", what, way,
                Duration(end - begin));
}

std::vector<RecordedMove> RecordedMoves(const History& history) {
  constexpr int64_t kNanosecondsPerMs = 1'000'000;
  std::vector<RecordedMove> moves;
  for (const RunMark& event : history.course().Marks({"action"})) {
    const Json& value = event.value;
    if (!value.contains("move") || TextAt(value, "step") != "do") continue;
    const Json& move = At(value, "move");
    const int64_t took = static_cast<int64_t>(CountAt(value, "took-ms")) * kNanosecondsPerMs;
    moves.push_back({event.time - took, event.time, TextAt(value, "node"), TextAt(move, "from"),
                     TextAt(move, "to"), TextAt(move, "key"), At(value, "succeeded") == true});
  }
  return moves;
}

}  // namespace cleave
