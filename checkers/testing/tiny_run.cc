// See tiny_run.h.
#include "checkers/testing/tiny_run.h"

#include <algorithm>
#include <map>

#include "checkers/shapes/unread.h"
#include "checkers/testing/asked_histories.h"
#include "harness/base/check.h"
#include "harness/history/excerpt.h"

namespace cleave {
namespace {

History HistoryOfTinyRun(const TinyRun& run) {
  HistoryBuilder builder;
  std::map<Position, RawEvent> events;
  for (const TinyCall& op : run) {
    RawEvent event;
    event.process = op.process;
    event.function = builder.Function(op.f);
    event.value = builder.values().FromJson(op.input);
    events[op.call] = event;
    if (op.ret == kNever) continue;
    event.type = op.ok() ? EventType::kOk : EventType::kFail;
    event.value = op.ok() ? builder.values().FromJson(op.output) : kNoValue;
    event.final = op.final;
    events[op.ret] = event;
  }
  for (const auto& [position, event] : events) CHECK(!builder.Add(event).has_value());
  return builder.Finish();
}

std::string TinyRunText(const TinyRun& run) {
  const History history = HistoryOfTinyRun(run);
  std::vector<uint32_t> all(run.size());
  for (uint32_t i = 0; i < all.size(); ++i) all[i] = i;
  return Excerpt(history, all);
}

}  // namespace

TinyRun RandomTinyRun(TestRandom* random, uint32_t clients) {
  constexpr size_t kIdle = SIZE_MAX;
  const size_t size = 2 + random->Below(5);
  TinyRun run;
  std::vector<size_t> open(clients, kIdle);
  std::vector<uint32_t> crashes(clients, 0);  // after each, a new process takes over
  Position now = 0;
  for (size_t done = 0; done < size;) {
    const uint32_t client = random->Below(clients);
    if (open[client] == kIdle) {
      if (run.size() == size) continue;
      open[client] = run.size();
      run.push_back({static_cast<int32_t>(client + clients * crashes[client])});
      run.back().call = now++;
      continue;
    }
    TinyCall& op = run[std::exchange(open[client], kIdle)];
    const uint32_t chance = random->Below(100);
    op.outcome = chance < 15 ? Outcome::kInfo : chance < 23 ? Outcome::kFail : Outcome::kOk;
    op.outcome == Outcome::kInfo ? ++crashes[client] : op.ret = now++;
    ++done;
  }
  return run;
}

TinyCall& AddFinalRead(TinyRun* run) {
  const auto call = static_cast<Position>(2 * run->size());
  run->push_back({static_cast<int32_t>(1000 + call), Outcome::kOk, call, call + 1, "read"});
  run->back().final = true;
  return run->back();
}

bool AnyTinyOrder(
    const TinyRun& run,
    const std::function<bool(const std::vector<const TinyCall*>&, const TinyCall&)>& follows) {
  std::vector<const TinyCall*> order;
  const auto left = [&](const TinyCall& op) {
    return !op.failed() && std::find(order.begin(), order.end(), &op) == order.end();
  };
  const std::function<bool()> extend = [&] {
    Position first_return = kNever;
    for (const TinyCall& op : run) {
      if (left(op)) first_return = std::min(first_return, op.ret);
    }
    if (first_return == kNever) return true;
    for (const TinyCall& op : run) {
      if (!left(op) || op.call > first_return || !follows(order, op)) continue;
      order.push_back(&op);
      if (extend()) return true;
      order.pop_back();
    }
    return false;
  };
  return extend();
}

std::string FirstDisagreement(std::string_view checker, const CheckOptions& options,
                              const std::function<TinyRun(TestRandom*)>& make,
                              const std::function<bool(const TinyRun&)>& possible, uint64_t runs) {
  const uint64_t histories = AskedHistories().value_or(runs);
  uint64_t valid = 0, invalid = 0;
  for (uint64_t seed = 0; seed < histories; ++seed) {
    TestRandom random(seed);
    const TinyRun run = make(&random);
    const History history = HistoryOfTinyRun(run);
    const CheckResult result = RunChecker(*FindChecker(checker), history, options);
    valid += result.verdict == Verdict::kValid;
    invalid += result.verdict == Verdict::kInvalid;
    const bool unread =
        result.verdict == Verdict::kUnknown && !FindUnread(checker, history).why.empty();
    if (!unread && possible(run) == (result.verdict != Verdict::kInvalid)) continue;
    return "seed " + std::to_string(seed) + " is " + VerdictName(result.verdict) + " (" +
           result.reason + "), and the oracle disagrees:\n" + TinyRunText(run);
  }
  if (std::min(valid, invalid) * 20 >= histories) return "";
  return "only " + std::to_string(valid) + " valid and " + std::to_string(invalid) + " invalid";
}

}  // namespace cleave
