// Finds the sequences that have tested nothing, because the store refused their requests, and the
// strikes at moves that got no turn.
#include <algorithm>
#include <map>

#include "harness/base/format.h"
#include "harness/base/json_at.h"
#include "harness/base/words.h"
#include "harness/history/run_course.h"
#include "harness/history/verdict_words.h"
#include "harness/record/slow_store.h"
#include "harness/run/faults/membership_action.h"
#include "harness/verdict/run_checks.h"
#include "nemesis/sequences/move_faults.h"
#include "nemesis/sequences/sequence_guide.h"
#include "nemesis/sequences/sequences.h"

namespace cleave {
namespace {

struct SentRemoval {
  int64_t sent = 0, took = 0;  // nanoseconds
  std::string through;
  bool succeeded = false;
};

/// In the order in which they were sent.
std::vector<SentRemoval> SentRemovalsOf(const History& history) {
  std::vector<SentRemoval> removals;
  for (const RunMark& event : history.course().Marks({"action"})) {
    const Json& value = event.value;
    if (TextAt(value, "step") != "leave") continue;
    const int64_t took = static_cast<int64_t>(CountAt(value, "took-ms")) * kMillisecond;
    removals.push_back(
        {event.time - took, took, TextAt(value, "through"), At(value, "succeeded") == true});
  }
  std::ranges::sort(removals, {}, &SentRemoval::sent);
  return removals;
}

/// A leader that is cut off cannot commit, so a removal fails whether or not it was accepted. But a
/// refusal comes about as quickly as a success, while an accepted removal waits for the quorum.
bool CutOffLeaderAccepted(const std::vector<SentRemoval>& removals, const FaultSpan& cut) {
  constexpr int64_t kJitter = 100 * kMillisecond;
  int64_t quickest = INT64_MAX;
  for (const SentRemoval& removal : removals) quickest = std::min(quickest, removal.took);

  const auto first = std::ranges::lower_bound(removals, cut.asked.time, {}, &SentRemoval::sent);
  return std::any_of(first, removals.end(), [&](const SentRemoval& removal) {
    const bool while_cut = !cut.stopped || removal.sent < cut.stopped.time;
    const bool waited = removal.took > 2 * quickest + kJitter;
    return while_cut && removal.through == first->through && (removal.succeeded || waited);
  });
}

/// `faults` are those that began since the sequence before.
bool StoreRefusedSequence(const std::string& name, std::span<const FaultSpan> faults,
                          const std::vector<SentRemoval>& removals) {
  const auto sequence = std::ranges::find(FaultSequences(), name, &FaultSequence::name);
  if (sequence == FaultSequences().end()) return false;
  const auto starts = [&](const char* fault) {
    return std::any_of(sequence->steps.begin(), sequence->steps.end(),
                       [fault](const Json& step) { return TextAt(step, "start") == fault; });
  };
  if (!starts(kMembership) && !starts("action")) return false;

  if (starts(kMembership) && sequence->steps.front().contains("isolate")) {
    const auto change = std::ranges::find(faults, kMembership, &FaultSpan::fault);
    if (change != faults.begin() && change != faults.end()) {
      return !CutOffLeaderAccepted(removals, *(change - 1));
    }
  }
  return std::ranges::none_of(
      faults, [](const FaultSpan& fault) { return fault.action && fault.effective != false; });
}

/// Faults that strike a store which is down anyway test nothing.
bool ServedBetween(const History& history, int64_t from, int64_t to) {
  const auto times = history.times();
  for (auto op = std::ranges::lower_bound(times, from, {}, &Times::call);
       op != times.end() && op->call <= to; ++op) {
    if (history.operations()[op - times.begin()].outcome == Outcome::kOk) return true;
  }
  return times.empty();
}

/// `turns` counts those of MoveTour::Names that have met a move. Returns a part of the reason.
std::string AddTurnsAtMoves(const std::map<std::string, uint64_t>& turns, CheckResult* result) {
  constexpr size_t kMostNamedTurns = 3;
  std::vector<std::string> missed = MoveTour().Names();
  const std::string all = Format("{} strikes at moves", Grouped(missed.size()));
  std::erase_if(missed, [&turns](const std::string& name) { return turns.contains(name); });
  result->data = {{"move-turns", turns}, {"no-turn", missed}};
  result->applies = !turns.empty();
  if (missed.empty()) return Format("all {} got a turn", all);

  const std::string subject = Format("{} of {}", Grouped(missed.size()), all);
  if (const size_t count = missed.size(); count > kMostNamedTurns + 1) {
    missed.resize(kMostNamedTurns);
    missed.push_back(Format("and {} more in results.json", Grouped(count - kMostNamedTurns)));
  }
  result->unchecked.push_back(
      {CheckEnding::kDoesNotApply, subject, Format("no turn came for {}", Join(missed))});
  return Format("{} got no turn: {}", subject, Join(missed));
}

}  // namespace

Json SequenceEventsOf(const History& history) {
  const std::vector<FaultSpan>& spans = history.course().faults;
  const std::vector<SentRemoval> removals = SentRemovalsOf(history);
  auto first = spans.begin();  // of the next sequence
  Json events = Json::array();
  for (const RunMark& event : history.course().Marks({kSequenceEvent})) {
    const auto end = std::find_if(first, spans.end(), [&event](const FaultSpan& span) {
      return span.asked.position > event.position;
    });
    // The event of a turn follows the start of its fault, which may have had no effect.
    const bool took_effect = end != spans.begin() && (end - 1)->effective == true;
    if (event.value.contains(kMoveTurn) && !took_effect) continue;
    events.push_back(event.value);
    const std::string name = TextAt(events.back(), "played");
    if (name.empty()) continue;

    if (StoreRefusedSequence(name, {first, end}, removals)) events.back() = {{"refused", name}};
    constexpr int64_t kJustBefore = 5 * kSecond;
    if (first != end && !ServedBetween(history, first->asked.time - kJustBefore, event.time))
      events.back() = {{"unserved", name}};
    first = end;
  }
  for (const RunMark& event : history.course().Marks({kSlowStoreMark}))
    events.push_back({{"slow-failover-ms", At(event.value, "failover-ms")}});
  return events;
}

std::optional<CheckResult> JudgeSequences(const RunFacts& facts) {
  std::map<std::string, uint64_t> refused, rounds, turns;
  for (const Json& event : SequenceEventsOf(facts.run.history)) {
    if (event.contains("refused")) ++refused[TextAt(event, "refused")];
    ++rounds[TextAt(event, "played", TextAt(event, "refused", TextAt(event, "unserved")))];
    if (event.contains(kMoveTurn)) ++turns[TextAt(event, kMoveTurn)];
  }
  if (refused.empty() && !rounds.contains(kMovesSequence)) return std::nullopt;

  CheckResult result;
  result.applies = false;
  std::vector<std::string> texts;
  for (const auto& [name, count] : refused) {
    const std::string cause = Format("the store refused its requests in {} of {}", Grouped(count),
                                     CountOf(rounds[name], "round"));
    result.unchecked.push_back({CheckEnding::kDoesNotApply, name, cause});
    texts.push_back(Format("{}: {}", name, cause));
  }
  if (rounds.contains(kMovesSequence)) texts.push_back(AddTurnsAtMoves(turns, &result));
  result.reason = Join(texts, "; ");
  return result;
}

}  // namespace cleave
