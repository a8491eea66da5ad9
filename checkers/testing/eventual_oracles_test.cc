// Compares the eventual checkers and the lag with brute force, on all histories that have up to
// three operations on two nodes, in any overlap, and then a final read of each node.
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <set>

#include "checkers/checker.h"
#include "checkers/run/lag_looks.h"
#include "checkers/run/run_checkers.h"
#include "harness/base/check.h"
#include "harness/history/excerpt.h"

namespace cleave::eventual_oracles {
namespace {

enum Type { kRegisters, kSets, kCounters };
constexpr const char* kTypeNames[] = {"register", "set", "counter"};
constexpr int kMostSteps = 3, kPhaseAt = 2 * kMostSteps;

struct Call {
  FunctionId f;
  int value;  // 0 is absent. A set has the elements 1 and 2, and a read of it is their sum.
  Outcome outcome;
  int node = 0, call = 0, ret = 0;

  bool ok() const { return outcome == Outcome::kOk; }
  bool writes() const { return f != kRead && outcome != Outcome::kFail; }
  bool Before(const Call& other) const { return ok() && ret < other.call; }
};
using Calls = std::vector<Call>;  // in call order

/// Calls `visit` with every way to go on at the event `now`.
void EachMainPhase(Type type, Calls* calls, int now, const std::function<void()>& visit) {
  bool open = false;
  int written = 0;
  for (size_t i = 0; i < calls->size(); ++i) {
    written += (*calls)[i].f == kWrite || (*calls)[i].f == kAdd;
    if ((*calls)[i].ret != 0) continue;
    open = true;
    (*calls)[i].ret = now;
    EachMainPhase(type, calls, now + 1, visit);
    (*calls)[i].ret = 0;
  }
  if (!open) visit();
  if (calls->size() == kMostSteps) return;
  Calls choices;
  for (int value = 0; value < (type == kSets ? 4 : 3); ++value) {
    choices.push_back({kRead, value, Outcome::kOk});
  }
  for (const Outcome outcome : {Outcome::kOk, Outcome::kInfo, Outcome::kFail}) {
    const int value = type == kCounters ? 1 : 1 + written;
    if (value <= 2) choices.push_back({type == kRegisters ? kWrite : kAdd, value, outcome});
    if (type == kRegisters) choices.push_back({kDelete, 0, outcome});
  }
  for (Call next : choices) {
    next.call = now;
    next.ret = next.ok() ? 0 : now + 1;  // Only the time of an acknowledgement matters.
    for (next.node = 0; next.node < (calls->empty() ? 1 : 2); ++next.node) {
      calls->push_back(next);
      EachMainPhase(type, calls, std::max(now, next.ret) + 1, visit);
      calls->pop_back();
    }
  }
}

ValueId ValueOfCall(Type type, const Call& call, ValueTable& values) {
  if (call.value == 0) return kNull;
  if (type != kSets || call.f != kRead) return values.Int(call.value);
  static const Json lists = ParseJson("[[], [1], [2], [1, 2]]");
  return values.FromJson(lists[call.value]);
}

/// Each event takes a millisecond.
History HistoryOfCalls(Type type, const Calls& calls) {
  static const Json phase = {{"phase", "final"}};
  HistoryBuilder builder;
  for (int at = 0; at <= calls.back().ret; ++at) {
    RawEvent event = {.type = EventType::kInfo, .process = kNemesis, .time = at * 1'000'000LL};
    if (at == kPhaseAt) {
      event.function = builder.Function("phase");
      event.value = builder.values().FromJson(phase);
      CHECK(!builder.Add(event));
    }
    for (const Call& call : calls) {
      if (at != call.call && at != call.ret) continue;
      if (call.outcome != Outcome::kInfo)
        event.type = call.ok() ? EventType::kOk : EventType::kFail;
      if (at == call.call) event.type = EventType::kInvoke;
      event.process = call.call;
      event.function = call.f;
      event.node = builder.values().String(call.node == 0 ? "a" : "b");
      const bool asks = call.f == kRead && at == call.call;
      event.value = asks ? kNull : ValueOfCall(type, call, builder.values());
      CHECK(!builder.Add(event));
    }
  }
  return builder.Finish();
}

/// Tries every subset of the writes that were called before the read returned. A final read of a
/// set or a counter has all acknowledged ones.
bool CanReturn(Type type, const Calls& calls, const Call& read) {
  for (unsigned subset = 0; subset < 1U << (calls.size() - 2); ++subset) {
    int result = 0;
    bool possible = true;
    for (size_t i = 0; i + 2 < calls.size(); ++i) {
      const Call& write = calls[i];
      if ((subset >> i & 1) != 0) {
        possible = possible && write.writes() && write.call < read.ret;
        result = write.value + (type == kRegisters ? 0 : result);
      } else if (type != kRegisters && read.call > kPhaseAt && write.writes() && write.ok()) {
        possible = false;
      }
    }
    if (possible && result == read.value) return true;
  }
  return false;
}

/// Tries every pair of a read and a write. An absent key shows only a delete of the same node.
bool WasReplaced(const Calls& calls, const Call& source) {
  for (const Call& read : calls) {
    if (read.f != kRead || read.value != source.value) continue;
    if (source.f == kDelete && (source.node != read.node || !source.Before(read))) continue;
    for (const Call& write : calls) {
      const bool other = write.writes() && write.ok() && write.value != source.value;
      if (other && write.node == read.node && read.Before(write)) return true;
    }
  }
  return false;
}

bool Converges(Type type, const Calls& calls, bool any_wins) {
  const int end = calls.back().value;
  bool acknowledged = false, has_winner = false;
  for (const Call& call : calls) {
    if (call.f == kRead && !CanReturn(type, calls, call)) return false;
    if (call.call > kPhaseAt && call.value != end) return false;
    if (!call.writes()) continue;
    acknowledged = acknowledged || call.ok();
    has_winner = has_winner || (call.value == end && (any_wins || !WasReplaced(calls, call)));
  }
  return type != kRegisters || has_winner || (end == 0 && !acknowledged);
}

bool Counts(Type type, const Calls& calls, const Call& write) {
  if (type != kRegisters) return type == kCounters || (calls.back().value & write.value) != 0;
  for (const Call& other : calls) {
    if (other.call > kPhaseAt && other.value != write.value) return false;
    const bool rival = other.writes() && other.value == write.value;
    if (rival && (!other.ok() || other.ret > write.ret)) return false;
  }
  return true;
}

bool Misses(Type type, const Calls& calls, const Call& read, const Call& write) {
  if (type == kRegisters) return read.value != write.value;
  if (type == kSets) return (read.value & write.value) == 0;
  int sum = 0;
  for (const Call& add : calls) sum += add.writes() && add.ok() && add.ret <= write.ret;
  return read.value < sum;
}

bool CanShow(Type type, const Calls& calls, const Call& read, const Call& write) {
  if (type == kCounters || read.node == write.node) return false;
  bool had_value = false;
  int deletes = 0;
  for (const Call& other : calls) {
    deletes += other.writes() && other.f == kDelete;
    had_value |=
        other.f == kRead && other.value != 0 && other.node == read.node && other.Before(read);
  }
  return write.f != kDelete || (had_value && deletes == 1);
}

/// Tries every pair of a read and a write. Returns the longest miss in milliseconds.
int ExpectSameLooks(Type type, const Calls& calls, const History& history) {
  std::vector<std::tuple<int, int, bool>> expected, found;
  int longest = 0;
  for (const Call& read : calls) {
    int missed = read.call, shown = 0;  // the acknowledgements of these writes
    for (const bool misses : {true, false}) {
      for (const Call& write : calls) {
        if (read.f != kRead || !write.writes() || !write.ok() || write.ret > missed) continue;
        if (!Counts(type, calls, write) || Misses(type, calls, read, write) != misses) continue;
        if (misses) missed = write.ret;
        if (!misses && CanShow(type, calls, read, write)) shown = std::max(shown, write.ret);
      }
    }
    if (missed < read.call) expected.emplace_back(read.call, missed, true);
    if (shown > 0) expected.emplace_back(read.call, shown, false);
    longest = std::max(longest, read.call - missed);
  }
  for (const LagLook& look : FindLagLooks(history, kTypeNames[type])) {
    found.emplace_back(calls[look.read].call, calls[look.write].ret, look.missed);
  }
  EXPECT_EQ(found, expected);
  return longest;
}

/// Returns whether the history is valid at `eventual`.
bool ExpectAgreement(Type type, const Calls& calls) {
  const History history = HistoryOfCalls(type, calls);
  const CheckerInfo& checker = *FindChecker(std::string("eventual-") + kTypeNames[type]);
  Verdict verdict = Verdict::kUnknown;
  for (const bool any_wins : {true, false}) {
    if (any_wins && type != kRegisters) continue;
    CheckOptions options;
    options.consistency_models = {any_wins ? "convergent" : "eventual"};
    verdict = checker.check(history, options).verdict;
    const bool empty = type == kSets && calls.back().value == 0;  // It has nothing to judge.
    const Verdict pass = empty ? Verdict::kUnknown : Verdict::kValid;
    EXPECT_EQ(verdict, Converges(type, calls, any_wins) ? pass : Verdict::kInvalid) << any_wins;
  }
  if (const int longest = ExpectSameLooks(type, calls, history); longest > 0) {
    const CheckResult lag = MeasureLag(history, kTypeNames[type], 2'000'000);
    EXPECT_EQ(lag.data["calm"]["longest-ms"][0].get<double>(), longest);
    EXPECT_EQ(lag.verdict == Verdict::kInvalid, longest > 2);
  }
  if (testing::Test::HasFailure()) {
    std::vector<uint32_t> all(calls.size());
    for (uint32_t i = 0; i < all.size(); ++i) all[i] = i;
    ADD_FAILURE() << Excerpt(history, all);
  }
  return verdict == Verdict::kValid;
}

void ExpectAgreementOnAll(Type type) {
  const int results = type == kSets ? 4 : 3;
  int valid = 0, all = 0;
  Calls main;
  EachMainPhase(type, &main, 0, [&] {
    for (int ends = 0; ends < results * results && !testing::Test::HasFailure(); ++ends) {
      Calls calls = main;
      calls.push_back({kRead, ends / results, Outcome::kOk, 0, kPhaseAt + 1, kPhaseAt + 2});
      calls.push_back({kRead, ends % results, Outcome::kOk, 1, kPhaseAt + 3, kPhaseAt + 4});
      valid += ExpectAgreement(type, calls);
      ++all;
    }
  });
  testing::Test::RecordProperty("histories", all);
  EXPECT_GT(valid, 500);
}

TEST(EventualOracles, Registers) { ExpectAgreementOnAll(kRegisters); }
TEST(EventualOracles, Sets) { ExpectAgreementOnAll(kSets); }
TEST(EventualOracles, Counters) { ExpectAgreementOnAll(kCounters); }

}  // namespace
}  // namespace cleave::eventual_oracles
