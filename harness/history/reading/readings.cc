// See readings.h. A doubt names its options before its example, because long lines get cut.
#include "harness/history/reading/readings.h"

#include <algorithm>
#include <bit>
#include <stdexcept>

#include "harness/base/format.h"
#include "harness/history/reader.h"
#include "harness/history/reading/history_editor.h"

namespace cleave {
namespace {

/// The verdict after an edit.
using Rejudge = std::function<Verdict(const std::function<void(HistoryEditor)>& edit)>;

std::string ExampleOfChange(const History& history, const std::vector<uint32_t>& operations) {
  const Operation& op = history.operations()[operations[0]];
  const size_t more = operations.size() - 1;
  return Format("event {} invokes {} {}, and event {} completes it with {}{}", op.call,
                history.FunctionName(op.function), history.values().ToShortText(op.input), op.ret,
                history.values().ToShortText(op.output),
                more == 0 ? "" : Format("; {} more like it", more));
}

/// The largest step back in time.
std::string ExampleOfTimes(const History& history) {
  std::vector<int64_t> times(history.event_count(), kNoTime);
  for (size_t i = 0; i < history.operations().size(); ++i) {
    const Operation& op = history.operations()[i];
    times[op.call] = history.times()[i].call;
    if (op.ret != kNever) times[op.ret] = history.times()[i].ret;
  }
  const auto step = [&](size_t a, size_t b) { return static_cast<uint64_t>(times[a]) - times[b]; };
  size_t latest = 0, from = 0, to = 0;
  for (size_t i = 0; i < times.size(); ++i) {
    if (times[i] >= times[latest]) latest = i;
    if (times[i] != kNoTime && step(latest, i) > step(from, to)) from = latest, to = i;
  }
  return Format("event {} has time {}, and event {} has {}", from, times[from], to, times[to]);
}

/// A client that reports something else than it was asked to do proves nothing valid. A violation
/// stands if both readings have one.
std::string DoubtOfUpdates(Verdict verdict, const History& history, const ChangedUpdates& updates,
                           const Rejudge& rejudge) {
  if (updates.stored_unknown && verdict == Verdict::kInvalid) {
    return "only completions say what a write stored, so a write of unknown outcome may explain a "
           "read: give --trust completion to assume that it stored its invocation's value";
  }
  const std::vector<uint32_t>& ops = updates.contradicting;
  if (ops.empty()) return "";
  if (verdict == Verdict::kInvalid &&
      rejudge([&](HistoryEditor edit) { edit.TrustInvocations(ops); }) == verdict &&
      rejudge([&](HistoryEditor edit) { edit.TrustCompletions(ops); }) == verdict) {
    return "";
  }
  return Format(
      "a completion contradicts its invocation: give --trust invocation or --trust completion ({})",
      ExampleOfChange(history, ops));
}

std::string DoubtOfOrder(Verdict verdict, const History& history, const Rejudge& rejudge) {
  const Irregularities& found = history.irregularities();
  const bool invalid = verdict == Verdict::kInvalid;
  // An earlier invocation only allows more orders, and an earlier completion fewer.
  if (invalid ? found.early_call : found.early_return) {
    const Verdict by_time = rejudge([](HistoryEditor edit) { edit.OrderByTime(); });
    if (by_time != verdict) {
      return Format(
          "the times contradict the order of the lines: the history is {} with --order lines, and "
          "{} with --order time ({})",
          VerdictName(verdict), VerdictName(by_time), ExampleOfTimes(history));
    }
  }
  if (invalid && found.no_invocations &&
      rejudge([](HistoryEditor edit) { edit.InvokeEarly(); }) != verdict) {
    return "the verdict depends on when transactions began, and the file has no invocations: give "
           "--order lines if each began after the one above it, or ask for a level without real "
           "time, such as --consistency serializable";
  }
  return "";
}

/// Two guesses may be wrong at once, so every combination is judged, the smallest first.
std::string DoubtOfGuesses(Verdict verdict, const History& history, const ReaderGuesses& guesses,
                           const std::function<Verdict(const History&)>& judge) {
  constexpr size_t kMostGuesses = 4;
  std::vector<const ReaderGuess*> open;
  for (const ReaderGuess& guess : guesses.all) {
    if (!(verdict == Verdict::kValid ? guess.doubts_valid : guess.doubts_invalid)) continue;
    if (guess.other_reading == 0 || open.size() == kMostGuesses) return guess.doubt;
    open.push_back(&guess);
  }
  for (int size = 1; size <= std::ssize(open); ++size) {
    for (unsigned chosen = 1; chosen < 1U << open.size(); ++chosen) {
      if (std::popcount(chosen) != size) continue;
      uint32_t readings = 0;
      for (size_t i = 0; i < open.size(); ++i)
        readings |= (chosen >> i & 1) * open[i]->other_reading;
      const std::string& doubt = open[std::countr_zero(chosen)]->doubt;
      try {
        if (judge(guesses.read_again(history, readings)) != verdict) return doubt;
      } catch (const HistoryError&) {
        return doubt;  // A reading that cannot be judged confirms nothing.
      }
    }
  }
  return "";
}

}  // namespace

void DoubtNilReads(History* history, ReaderGuesses* guesses) {
  const auto unanswered = [](const History& of) {
    std::vector<uint32_t> reads;
    for (uint32_t i = 0; i < of.operations().size(); ++i) {
      const Operation& op = of.operations()[i];
      const bool read = op.function == kRead || op.function == kGet;
      if (read && op.outcome == Outcome::kOk && op.output == kNoValue) reads.push_back(i);
    }
    return reads;
  };
  const std::vector<uint32_t> reads = unanswered(*history);
  if (reads.empty()) return;
  const std::string fact =
      Format("a read of nil says nothing, as in Knossos (the first is event {})",
             history->operations()[reads[0]].ret);
  HistoryEditor(history).Warn(fact);
  guesses->all = {
      {Format("{}: give --nil-is-value if the key was absent, otherwise --omitted unknown", fact),
       true, false, 1}};
  guesses->read_again = [unanswered](const History& first, uint32_t) {
    History other = first;
    HistoryEditor(&other).AnswerNull(unanswered(first));
    return other;
  };
}

OpenQuestions ApplyReading(const Reading& reading, History* history, bool own_model) {
  HistoryEditor edit(history);
  // The reader of records has put them in the order of their times already.
  if (reading.order == Reading::Order::kTime && !history->has_origins()) {
    if (std::ranges::all_of(history->times(), [](Times t) { return t.call == kNoTime; })) {
      throw std::runtime_error("--order time needs events with a time, and this history has none");
    }
    edit.OrderByTime();
    edit.Warn("events are numbered in the order of their times");
  }
  OpenQuestions open{.updates = {}, .order = reading.order == Reading::Order::kUnsaid};
  if (own_model && reading.trust == Reading::Trust::kUnsaid) return open;
  open.updates = FindChangedUpdates(*history);
  if (reading.trust == Reading::Trust::kInvocation) {
    edit.TrustInvocations(open.updates.contradicting);
  } else if (!open.updates.stored.empty()) {
    edit.Warn(
        Format("reads return what writes completed with, so that counts as written, as in Knossos; "
               "--trust invocation says otherwise ({})",
               ExampleOfChange(*history, open.updates.stored)));
    edit.TrustCompletions(open.updates.stored);
  }
  if (reading.trust == Reading::Trust::kCompletion)
    edit.TrustCompletions(open.updates.contradicting);
  if (reading.trust != Reading::Trust::kUnsaid) open.updates = {};
  return open;
}

std::string DoubtAbout(Verdict verdict, const History& history, const OpenQuestions& open,
                       const std::function<Verdict(const History&)>& judge) {
  const Rejudge rejudge = [&](const auto& edit) {
    History other = history;
    edit(HistoryEditor(&other));
    return judge(other);
  };
  std::string doubt = DoubtOfUpdates(verdict, history, open.updates, rejudge);
  const bool decided = verdict == Verdict::kValid || verdict == Verdict::kInvalid;
  if (doubt.empty() && open.order && decided) doubt = DoubtOfOrder(verdict, history, rejudge);
  if (doubt.empty() && decided) doubt = DoubtOfGuesses(verdict, history, open.guesses, judge);
  return doubt;
}

}  // namespace cleave
